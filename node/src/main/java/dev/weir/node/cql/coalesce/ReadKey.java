package dev.weir.node.cql.coalesce;

import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.rules.ActiveRule;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The key by which reads coalesce. Two reads have equal keys exactly if one answer is right for
 * both.
 */
public final class ReadKey {
  /**
   * The state of a connection that affects its answers.
   *
   * @param login names the pool, and so the credentials and the options that change results
   * @param keyspace empty before the first USE
   * @param forwarded whether the query serves a peer, and so goes neither to another peer nor to a
   *     copy's target
   * @param regional whether it serves another region, and so never fails over
   * @param rules the operators' rules that throttle its query or cache its answer
   */
  public record Scope(
      String login, String keyspace, boolean forwarded, boolean regional, List<ActiveRule> rules) {}

  private final Scope scope;
  private final int version;
  private final int opcode;
  private final byte[] body;
  private final int hash;

  public ReadKey(Scope scope, StatementFrame read) {
    this.scope = scope;
    this.version = read.frame().version();
    this.opcode = read.frame().opcode();
    this.body = read.comparedBytes();
    // Arrays.hashCode collides on consecutive binary numbers, which most keys are.
    CRC32C checksum = new CRC32C();
    checksum.update(body);
    // ForwardedReads needs one hash for a read, whether it is forwarded or not.
    this.hash = (int) checksum.getValue() ^ scope.login().hashCode() ^ scope.keyspace().hashCode();
  }

  boolean isRegional() {
    return scope.regional();
  }

  int bytes() {
    return body.length;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReadKey that
        && version == that.version
        && opcode == that.opcode
        && Arrays.equals(body, that.body)
        && scope.equals(that.scope);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
