package dev.weir.messages;

import java.util.Optional;

/**
 * The answer to one step of a bulk deletion.
 *
 * @param rest the next request, with the same timestamp; empty when the deletion is complete
 */
public record BulkProgress(Optional<DeleteBulk> rest) implements Answer {}
