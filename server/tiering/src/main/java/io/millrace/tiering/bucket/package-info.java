/// Objects in a store: their names, and their transfer with retries.
@NullMarked
package io.millrace.tiering.bucket;

import org.jspecify.annotations.NullMarked;
