/// An embedded broker for testing Kafka applications.
@NullMarked
package io.millrace.test;

import org.jspecify.annotations.NullMarked;
