/**
 * Host faults: a skewed clock ({@link dev.weir.chaos.machine.WallClock}), a full disk ({@link
 * dev.weir.chaos.machine.SmallDisk}) and I/O errors ({@link dev.weir.chaos.machine.FailingDisk}).
 *
 * <p>Each throws {@code UNAVAILABLE} if root or a package is missing. Methods block and are not
 * thread-safe.
 */
@NullMarked
package dev.weir.chaos.machine;

import org.jspecify.annotations.NullMarked;
