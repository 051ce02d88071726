@NullMarked
package io.millrace.listeners.quota;

import org.jspecify.annotations.NullMarked;
