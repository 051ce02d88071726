/// Tests of the benchmarks' pure functions.
@NullMarked
package io.millrace.bench;

import org.jspecify.annotations.NullMarked;
