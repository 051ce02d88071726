/// Benchmarks that compare Millrace with Apache Kafka. The interop tests also use this package's
/// brokers and tools.
@NullMarked
package io.millrace.bench;

import org.jspecify.annotations.NullMarked;
