/**
 * The columns of a copied table, and whether two tables fit each other.
 *
 * <p>Start at {@link dev.weir.node.copy.rows.schema.TableShape}. All types are immutable. Reading a
 * table's schema blocks.
 */
@NullMarked
package dev.weir.node.copy.rows.schema;

import org.jspecify.annotations.NullMarked;
