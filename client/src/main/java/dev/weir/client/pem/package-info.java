/** Reads certificates and keys from PEM files. The module does not export this package. */
@NullMarked
package dev.weir.client.pem;

import org.jspecify.annotations.NullMarked;
