/// A load that speaks the protocol directly and needs little CPU, so that the broker is the limit.
/// Start with [io.millrace.bench.raw.RawLoad].
@NullMarked
package io.millrace.bench.raw;

import org.jspecify.annotations.NullMarked;
