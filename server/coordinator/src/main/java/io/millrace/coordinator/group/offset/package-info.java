/// The offsets that groups of all kinds commit, with or without a transaction. Start at [Offsets].
@NullMarked
package io.millrace.coordinator.group.offset;

import org.jspecify.annotations.NullMarked;
