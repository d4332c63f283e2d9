package dev.weir.messages;

import java.util.concurrent.CompletionStage;

/**
 * A {@link RequestHandler} whose method is named {@code pass}.
 *
 * @deprecated use {@link RequestHandler}
 */
@Deprecated
public interface Room extends RequestHandler, Messages {

  /** Same as {@link RequestHandler#handle}. */
  <A extends Answer> CompletionStage<Served<A>> pass(Request<A> request, Call call);

  @Override
  default <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    return pass(request, call);
  }

  /** Same as {@link RequestHandler#of}. */
  static Room of(Messages messages) {
    RequestHandler handler = RequestHandler.of(messages);
    return handler::handle;
  }
}
