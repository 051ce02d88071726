/// TLS on connections, by the JDK. Start at [Tls].
@NullMarked
package io.millrace.security.tls;

import org.jspecify.annotations.NullMarked;
