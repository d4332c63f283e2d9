package dev.weir.chaos.sim.database;

import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.node.store.RowCells;
import java.util.List;

/** An idempotent write, as sent to replicas. */
sealed interface Mutation {

  long channel();

  ChannelRows apply(ChannelRows rows);

  /** One row. */
  record Row(long channel, long id, RowCells cells) implements Mutation {

    @Override
    public ChannelRows apply(ChannelRows rows) {
      return rows.with(id, cells);
    }
  }

  /** Several rows of one channel. */
  record Several(long channel, List<Row> rows) implements Mutation {

    public Several {
      rows = List.copyOf(rows);
    }

    @Override
    public ChannelRows apply(ChannelRows before) {
      ChannelRows after = before;
      for (Row row : rows) {
        after = row.apply(after);
      }
      return after;
    }
  }

  /** A range tombstone for all ids below a bound. */
  record Below(long channel, long bound, long atMicros) implements Mutation {

    @Override
    public ChannelRows apply(ChannelRows rows) {
      return rows.without(bound, atMicros);
    }
  }

  /** An append of several messages. */
  static Mutation appended(long channel, List<Message> messages) {
    return new Several(
        channel,
        messages.stream()
            .map(each ->
                new Row(
                    channel,
                    each.id().value(),
                    RowCells.appended(each.id(), each.author(), each.body())))
            .toList());
  }

  /** A deletion of several messages. */
  static Mutation deleted(long channel, List<MessageId> ids, long atMicros) {
    RowCells tombstone = RowCells.deleted(atMicros);
    return new Several(
        channel, ids.stream().map(id -> new Row(channel, id.value(), tombstone)).toList());
  }
}
