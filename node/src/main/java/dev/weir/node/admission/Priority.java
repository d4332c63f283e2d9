package dev.weir.node.admission;

import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Call;
import dev.weir.messages.Channels;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Edit;
import dev.weir.messages.Get;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.History;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportInto;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.NameChannels;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;

/**
 * A request's priority under overload, highest first. Lower priorities may use only part of the
 * concurrency limit, so they are shed first.
 */
public enum Priority {
  /** Writes, SESSION reads and STRONG reads of the local region's clients. */
  HOME(1.0),
  /** The same requests when a remote region sends them. */
  OTHER_REGION(0.8),
  /** Bulk requests, imports and EVENTUAL reads. */
  DEFERRABLE(0.6);

  private final double part;

  Priority(double part) {
    this.part = part;
  }

  static Priority of(Request<?> request, Call call) {
    return switch (request) {
      case Channels _,
          AppendAll _,
          DeleteBulk _,
          ImportInto _,
          ImportProgress _,
          ImportChannels _,
          NameChannels _,
          GetChannelNames _ ->
          DEFERRABLE;
      case History _, Get _ ->
          call.level() == ReadLevel.EVENTUAL ? DEFERRABLE : byRegion(call.regional());
      case Append _, Edit _, Delete _ -> byRegion(call.regional());
    };
  }

  private static Priority byRegion(boolean regional) {
    return regional ? OTHER_REGION : HOME;
  }

  /** Requests of this priority start only while less than this fraction of the limit is in use. */
  double part() {
    return part;
  }

  /** {@link #part} of {@code limit}, at least 1. */
  int partOf(int limit) {
    return Math.max(1, (int) (part * limit));
  }
}
