/// The log of one partition ([PartitionLog]): appends, reads, retention and truncation.
@NullMarked
package io.millrace.storage.log;

import org.jspecify.annotations.NullMarked;
