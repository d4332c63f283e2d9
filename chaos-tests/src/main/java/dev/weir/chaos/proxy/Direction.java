package dev.weir.chaos.proxy;

/** The direction of traffic through a proxy. */
public enum Direction {
  /** From the client to the server: requests. */
  UPSTREAM,
  /** From the server to the client: answers. */
  DOWNSTREAM
}
