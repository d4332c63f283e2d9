package dev.weir.test;

/**
 * The first word of a request to the {@link NodeHost}. The server's id and the arguments follow.
 */
enum HostCommand {
  /** Adds a region. The arguments are its node's keys and values in turn. */
  CONFIGURE,
  /** Starts the named regions. */
  LAUNCH,
  /** Kills the named regions. */
  KILL,
  /** Kills all regions and forgets the server. */
  CLOSE
}
