@NullMarked
package io.millrace.listeners.access;

import org.jspecify.annotations.NullMarked;
