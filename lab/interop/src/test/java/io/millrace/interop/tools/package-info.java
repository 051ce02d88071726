/// The commands, the console and Kafka's tools.
@NullMarked
package io.millrace.interop.tools;

import org.jspecify.annotations.NullMarked;
