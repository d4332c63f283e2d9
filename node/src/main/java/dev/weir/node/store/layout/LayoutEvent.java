package dev.weir.node.store.layout;

/** What {@link Layouts} reports for metrics. */
public enum LayoutEvent {
  /** A change that this node proposed is committed. */
  CHANGE_COMMITTED,

  /** A proposal failed, usually because a region is away. The channel keeps its width. */
  CHANGE_FAILED,

  /** A sampled append went to a bucket above the size bound. */
  BUCKET_OVERSIZED,

  /** A request failed because the verdict on a change was out of reach. */
  CHANGE_IN_DOUBT
}
