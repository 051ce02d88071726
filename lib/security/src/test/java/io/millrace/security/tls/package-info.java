@NullMarked
package io.millrace.security.tls;

import org.jspecify.annotations.NullMarked;
