@NullMarked
package io.millrace.security.sasl;

import org.jspecify.annotations.NullMarked;
