package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import java.util.concurrent.CompletionStage;

/**
 * Lets reads that another region sent pass by those flights that may end up in that region: one
 * would wait for the other for ever. Further on, where only this region's database is asked, they
 * meet those of this region.
 */
public final class CrossRegionBypass implements RequestHandler {

  private final RequestHandler shared;
  private final RequestHandler straight;

  /**
   * A room before both.
   *
   * @param shared for everybody else, and for writes, which have flights to close
   * @param straight the room behind {@code shared}
   */
  public CrossRegionBypass(RequestHandler shared, RequestHandler straight) {
    this.shared = shared;
    this.straight = straight;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    boolean isRead = request.isRead();
    return isRead && call.regional()
        ? straight.handle(request, call)
        : shared.handle(request, call);
  }
}
