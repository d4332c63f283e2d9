package dev.weir.client.transport;

/** The limits of one {@link RequestDispatcher}. {@code ClientConfig.Limits} explains each. */
public record RequestLimits(int inFlight, int bytesInFlight, int tries) {

  public static final RequestLimits DEFAULT = new RequestLimits(4_096, 64 << 20, 3);
}
