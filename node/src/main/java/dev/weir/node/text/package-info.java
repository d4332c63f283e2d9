/**
 * Text for people: {@link dev.weir.node.text.ControlCharacters} makes it safe to print, and {@link
 * dev.weir.node.text.SpellingSuggestions} suggests corrections. Stateless, for any thread.
 */
@NullMarked
package dev.weir.node.text;

import org.jspecify.annotations.NullMarked;
