/**
 * What the endpoint tells a copy about a write that the target may lack. All types are immutable.
 */
@NullMarked
package dev.weir.node.cql.missed;

import org.jspecify.annotations.NullMarked;
