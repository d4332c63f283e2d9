import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.client.WeirClient;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A chat product's logic. Messages go through Weir's Java client, and the product's own tables
 * through a CQL driver. It keeps no state, so any process can serve any request.
 *
 * @param secret signs tickets; all processes have the same
 */
record Backend(WeirClient weir, CqlSession cql, byte[] secret) {

  /** Gives a message its id, and stores nothing. The ticket fits only this author and text. */
  String ticket(long author, long channel, String text) {
    return ticketOf(weir.newMessageId(), author, channel, text);
  }

  private String ticketOf(MessageId id, long author, long channel, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
      String signed = id.value() + " " + author + " " + channel + " " + text;
      byte[] signature = mac.doFinal(signed.getBytes(UTF_8));
      return id.value() + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Stores the message once, however often the device repeats the call. */
  MessageId send(long author, long channel, String text, String ticket) {
    var id = new MessageId(Long.parseLong(ticket.split("\\.", 2)[0]));
    // Once the database has dropped its tombstone, an old ticket would restore a deleted message.
    if (id.time().isBefore(Instant.now().minus(Duration.ofDays(1)))) {
      throw new SecurityException("the ticket has expired");
    }
    String expected = ticketOf(id, author, channel, text);
    if (!MessageDigest.isEqual(expected.getBytes(UTF_8), ticket.getBytes(UTF_8))) {
      throw new SecurityException("the ticket is for another author, channel or text");
    }
    // The index comes first, so that a crash leaves no message that erase() cannot find.
    run(
        "INSERT INTO backend.messages_by_author (author, channel, id) VALUES (?, ?, ?)",
        author,
        channel,
        id.value());
    weir.channel(channel).append(id, author, text);
    return id;
  }

  /** The device sends the token of the previous page's cursor, or "newest". */
  Page page(long channel, String cursor) {
    return weir.channel(channel).page(Slice.parse(cursor), 50);
  }

  /** Counts one tap. A repeat would count again, so the statement is not idempotent. */
  void react(long message, String emoji) {
    cql.execute(
        cql.prepare("UPDATE backend.reactions SET taps = taps + ? WHERE message = ? AND emoji = ?")
            .bind(1L, message, emoji)
            .setConsistencyLevel(DefaultConsistencyLevel.LOCAL_QUORUM));
  }

  Map<String, Long> reactions(long message) {
    Map<String, Long> taps = new TreeMap<>();
    for (Row row : run("SELECT emoji, taps FROM backend.reactions WHERE message = ?", message)) {
      taps.put(row.getString(0), row.getLong(1));
    }
    return taps;
  }

  /**
   * The message's time is the write's timestamp, so a slower device cannot move the marker back.
   */
  void markRead(long user, long channel, MessageId message) {
    // A timestamp in the future would outlive erase().
    long micros = Math.min(message.unixMicros(), System.currentTimeMillis() * 1_000);
    run(
        "UPDATE backend.read_markers USING TIMESTAMP ? SET message = ? WHERE user = ? AND channel ="
            + " ?",
        micros,
        message.value(),
        user,
        channel);
  }

  /** The last message that the user has read in each channel. */
  Map<Long, Long> readMarkers(long user) {
    Map<Long, Long> markers = new TreeMap<>();
    for (Row row : run("SELECT channel, message FROM backend.read_markers WHERE user = ?", user)) {
      markers.put(row.getLong(0), row.getLong(1));
    }
    return markers;
  }

  /** Deletes a user's messages and markers. It removes an index row last, so it can be repeated. */
  void erase(long user) {
    Map<Long, List<MessageId>> byChannel =
        run("SELECT channel, id FROM backend.messages_by_author WHERE author = ?", user)
            .all()
            .stream()
            .collect(
                Collectors.groupingBy(
                    row -> row.getLong(0),
                    Collectors.mapping(row -> new MessageId(row.getLong(1)), Collectors.toList())));
    byChannel.forEach((channel, ids) -> {
      weir.channel(channel).deleteAll(ids);
      for (MessageId id : ids) {
        run(
            "DELETE FROM backend.messages_by_author WHERE author = ? AND channel = ? AND id = ?",
            user,
            channel,
            id.value());
      }
    });
    run("DELETE FROM backend.read_markers WHERE user = ?", user);
  }

  /** Runs an idempotent statement. The driver caches what it has prepared. */
  private ResultSet run(String statement, Object... values) {
    return cql.execute(
        cql.prepare(statement)
            .bind(values)
            .setConsistencyLevel(DefaultConsistencyLevel.LOCAL_QUORUM)
            .setIdempotent(true));
  }
}
