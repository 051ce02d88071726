/// The JDK implementations of the doors, on virtual threads and `java.nio` channels. Start at
/// [JdkHost].
@NullMarked
package io.millrace.host.jdk;

import org.jspecify.annotations.NullMarked;
