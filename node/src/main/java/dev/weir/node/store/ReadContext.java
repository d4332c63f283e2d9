package dev.weir.node.store;

/** The collaborators that all scans share. */
record ReadContext(
    CqlExecutor database,
    SelectMessages windows,
    ScanSplitPoints borders,
    EmptyBucketCleanup cleanup,
    OrphanEditScrubber scrubber,
    ReadLimits limits,
    StoreEvents events) {}
