/// Segments with their indexes and leader epochs, and slices of them for fetches.
@NullMarked
package io.millrace.storage.segment;

import org.jspecify.annotations.NullMarked;
