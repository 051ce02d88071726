/// Makes one machine behave like a cloud: its disk like a network volume, and its network like
/// zones.
@NullMarked
package io.millrace.bench.cloud;

import org.jspecify.annotations.NullMarked;
