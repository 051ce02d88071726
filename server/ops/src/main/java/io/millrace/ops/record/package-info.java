/// Parses, prints, finds and copies records.
@NullMarked
package io.millrace.ops.record;

import org.jspecify.annotations.NullMarked;
