/// Finds this checkout, and starts Apache Kafka from it to compare with.
@NullMarked
package io.millrace.bench.peer;

import org.jspecify.annotations.NullMarked;
