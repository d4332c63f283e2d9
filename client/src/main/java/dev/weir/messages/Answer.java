package dev.weir.messages;

/** The result of a successful request. Failures are {@link WeirException}s. */
public sealed interface Answer
    permits Page, Found, Acknowledged, BulkProgress, ChannelPage, ImportDeletions, ChannelNames {}
