package dev.weir.node.server;

import io.netty.buffer.ByteBuf;

/**
 * A response frame with its own head and shared message bytes. The holder releases both buffers.
 */
record HeadAndBody(ByteBuf head, ByteBuf messages) {}
