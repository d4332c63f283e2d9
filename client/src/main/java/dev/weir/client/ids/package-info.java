/**
 * Generates message ids and timestamps, in clients and in nodes. Start at {@link
 * dev.weir.client.ids.MessageNamer}. The module does not export this package.
 */
@NullMarked
package dev.weir.client.ids;

import org.jspecify.annotations.NullMarked;
