/// Load generators. Most run in a JVM of their own.
@NullMarked
package io.millrace.bench.load;

import org.jspecify.annotations.NullMarked;
