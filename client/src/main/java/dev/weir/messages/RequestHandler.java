package dev.weir.messages;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request handler: a {@link Messages} that serves all requests through one method and returns
 * receipts. The client and every stage of a node's pipeline implement it.
 */
public interface RequestHandler extends Messages {

  /** Handles any request. All methods of {@link Messages} delegate here. */
  <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call);

  /** Adapts {@code messages}, with empty receipts. */
  static RequestHandler of(Messages messages) {
    return new RequestHandler() {
      @Override
      public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
        return request.ask(messages, call).thenApply(answer -> Served.of(answer, Receipt.NONE));
      }
    };
  }

  private <A extends Answer> CompletionStage<A> answer(Request<A> request, Call call) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    CompletionStage<Served<A>> unused =
        handle(request, call)
            .whenComplete((served, failure) -> {
              if (failure == null) {
                answer.complete(served.answer());
              } else {
                answer.completeExceptionally(WeirException.of(failure));
              }
            });
    return answer;
  }

  @Override
  default CompletionStage<Page> history(History request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Found> get(Get request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> append(Append request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> appendAll(AppendAll request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> edit(Edit request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> delete(Delete request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<BulkProgress> deleteBulk(DeleteBulk request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<ChannelPage> channels(Channels request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<ImportDeletions> importInto(ImportInto request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<ChannelPage> importChannels(ImportChannels request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> importProgress(ImportProgress request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> nameChannels(NameChannels request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<ChannelNames> channelNames(GetChannelNames request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<Acknowledged> appendBatches(AppendBatches request, Call call) {
    return answer(request, call);
  }

  @Override
  default CompletionStage<ChannelPage> findUsedChannels(FindUsedChannels request, Call call) {
    return answer(request, call);
  }
}
