/// Measures the tables of topics.
@NullMarked
package io.millrace.bench.tables;

import org.jspecify.annotations.NullMarked;
