/// Load generators. Each runs in a JVM of its own.
@NullMarked
package io.millrace.bench.load;

import org.jspecify.annotations.NullMarked;
