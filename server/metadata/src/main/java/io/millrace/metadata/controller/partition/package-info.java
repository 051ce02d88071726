/// Commands that change partitions: placement, ISRs, elections and reassignments.
@NullMarked
package io.millrace.metadata.controller.partition;

import org.jspecify.annotations.NullMarked;
