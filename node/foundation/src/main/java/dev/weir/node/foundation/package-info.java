/**
 * What every other folder may use: configuration, metrics, authentication, threads, breakers and
 * text.
 *
 * <p>It uses no other folder of the node.
 */
@NullMarked
package dev.weir.node.foundation;

import org.jspecify.annotations.NullMarked;
