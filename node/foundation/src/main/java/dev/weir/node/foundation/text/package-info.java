/**
 * Text for people: {@link dev.weir.node.foundation.text.ControlCharacters} makes it safe to print,
 * and {@link dev.weir.node.foundation.text.SpellingSuggestions} suggests corrections. Stateless,
 * for any thread.
 */
@NullMarked
package dev.weir.node.foundation.text;

import org.jspecify.annotations.NullMarked;
