/// Reads, checks, builds and recompresses record batches (format v2).
///
/// Start with [BatchCursor], which reads batches in place, and [BatchValidator], which decides
/// whether a producer's batch may be appended.
@NullMarked
package io.millrace.protocol.record;

import org.jspecify.annotations.NullMarked;
