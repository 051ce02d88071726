/// Checks the dead-letter topics of share groups, and redrives their records.
@NullMarked
package io.millrace.ops.queue;

import org.jspecify.annotations.NullMarked;
