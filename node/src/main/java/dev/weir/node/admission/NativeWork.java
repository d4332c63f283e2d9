package dev.weir.node.admission;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Durability;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.node.foundation.requests.CallerIdentity;
import dev.weir.node.foundation.requests.QueuedCaller;
import dev.weir.topology.ChannelId;
import java.util.Optional;

/**
 * A request of the native port.
 *
 * @param <A> the answer type
 */
public record NativeWork<A extends Answer>(Request<A> request, Call call)
    implements Work<Served<A>> {

  @Override
  public Port port() {
    return Port.NATIVE;
  }

  @Override
  public long key() {
    Optional<ChannelId> channel = request.routingKey();
    return channel.isPresent() ? channel.orElseThrow().hash() : operation().hashCode();
  }

  @Override
  public Name name() {
    return new Name("", request.routingKey().map(ChannelId::toString).orElseGet(this::operation));
  }

  private String operation() {
    return request.getClass().getSimpleName();
  }

  @Override
  public boolean isWrite() {
    return request.isWrite();
  }

  /** A write carries its id and its time. */
  @Override
  public boolean isRepeatable() {
    return true;
  }

  @Override
  public Priority priority() {
    return Priority.of(request, call);
  }

  @Override
  public Object caller() {
    return QueuedCaller.clientOf(call.caller());
  }

  @Override
  public String callerName() {
    return caller() instanceof CallerIdentity.Source known ? known.caller().label() : "this node";
  }

  @Override
  public long bytes() {
    return SizeEstimate.of(request);
  }

  @Override
  public long bytesOf(Served<A> served) {
    return SizeEstimate.of(served.answer());
  }

  @Override
  public long leftNanos(long nowNanos) {
    return call.caller().isGone() ? 0 : QueuedCaller.expiresAtNanos(call) - nowNanos;
  }

  @Override
  public boolean isMeasured(int region) {
    return !request.isBulk()
        && call.level() != ReadLevel.STRONG
        && (call.level() == ReadLevel.EVENTUAL || call.tokens().outside(region).isEmpty())
        && call.durability().filter(Durability.EVERY_REGION::equals).isEmpty();
  }

  @Override
  public void onQueued() {
    QueuedCaller.onQueued(call.caller());
  }

  @Override
  public void onStarted(long nowNanos) {
    QueuedCaller.onStarted(call.caller(), nowNanos);
  }
}
