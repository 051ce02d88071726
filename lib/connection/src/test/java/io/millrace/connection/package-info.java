@NullMarked
package io.millrace.connection;

import org.jspecify.annotations.NullMarked;
