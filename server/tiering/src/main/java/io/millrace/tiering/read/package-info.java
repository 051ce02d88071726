/// Reads from the store that never wait for it.
@NullMarked
package io.millrace.tiering.read;

import org.jspecify.annotations.NullMarked;
