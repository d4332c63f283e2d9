/**
 * What every other folder may use: configuration, metrics, authentication, threads, breakers and
 * text.
 *
 * <p>This package holds no class. Its sub-packages use no other folder of the node.
 */
@NullMarked
package dev.weir.node.foundation;

import org.jspecify.annotations.NullMarked;
