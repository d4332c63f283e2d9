package dev.weir.messages;

import java.util.Optional;

/** The answer to {@link Get}; empty if the message does not exist or is deleted. */
public record Found(Optional<Message> message) implements Answer {}
