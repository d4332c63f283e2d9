package dev.weir.node.store;

/** The collaborators that all scans share. */
record Reading(
    Database database,
    SelectWindow windows,
    ScanBorders borders,
    EmptyMarks marks,
    Scrubber scrubber,
    ReadLimits limits,
    StoreEvents events) {}
