/**
 * Support for {@code @ServiceConnection} on a {@code WeirServer} field. Start with {@link
 * dev.weir.spring.test.ServiceConnectionDecorator}. Only tests use the package, on their own
 * threads.
 */
@NullMarked
package dev.weir.spring.test;

import org.jspecify.annotations.NullMarked;
