/**
 * Spring Boot's auto-configuration of the client. Start with {@link
 * dev.weir.spring.WeirAutoConfiguration}. The package starts no threads; request metrics are
 * recorded on the client's.
 */
@NullMarked
package dev.weir.spring;

import org.jspecify.annotations.NullMarked;
