package dev.weir.messages;

/**
 * A session token: the moment at which one node completed a read or write. Each answer carries one.
 * A request that presents it is served by a query that started after that moment. Otherwise a read
 * could be coalesced into an older query, and miss the session's own write. It is unrelated to
 * partition tokens and access tokens.
 *
 * @param region the number of the database's region, 0 to {@value #MAX_REGION}
 * @param incarnation a random id, new at each start of the node
 * @param sequence the node's hybrid clock in microseconds since 1970; increases within an
 *     incarnation
 */
public record Token(int region, long incarnation, long sequence) {

  /** The highest region number. */
  public static final int MAX_REGION = 7;

  public Token {
    if (region < 0 || region > MAX_REGION) {
      throw WeirException.invalid("region %d of a token: 0 to %d".formatted(region, MAX_REGION));
    }
  }
}
