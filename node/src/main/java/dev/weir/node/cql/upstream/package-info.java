/**
 * The CQL endpoint's connections to the database. Start at {@link
 * dev.weir.node.cql.upstream.Upstream}.
 *
 * <p>An upstream runs on the event loop of its driver connection.
 */
@NullMarked
package dev.weir.node.cql.upstream;

import org.jspecify.annotations.NullMarked;
