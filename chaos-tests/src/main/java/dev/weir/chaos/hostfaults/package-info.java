/**
 * Host faults: a skewed clock ({@link dev.weir.chaos.hostfaults.SkewableClock}), a full disk
 * ({@link dev.weir.chaos.hostfaults.FillableDisk}) and I/O errors ({@link
 * dev.weir.chaos.hostfaults.FailingDisk}).
 *
 * <p>Each throws {@code UNAVAILABLE} if root or a package is missing. Methods block and are not
 * thread-safe.
 */
@NullMarked
package dev.weir.chaos.hostfaults;

import org.jspecify.annotations.NullMarked;
