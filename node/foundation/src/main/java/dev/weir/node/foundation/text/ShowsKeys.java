package dev.weir.node.foundation.text;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record's text that can contain a CQL partition key, such as {@code ('shop', 42)}. The
 * admin port replaces each such key with a digest, unless the caller may see keys.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ShowsKeys {}
