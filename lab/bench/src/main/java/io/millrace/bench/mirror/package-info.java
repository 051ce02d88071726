/// The benchmark of mirrors.
@NullMarked
package io.millrace.bench.mirror;

import org.jspecify.annotations.NullMarked;
