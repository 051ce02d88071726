/// Selects and writes the metadata with which Apache Kafka starts on exported logs.
@NullMarked
package io.millrace.metadata.export;

import org.jspecify.annotations.NullMarked;
