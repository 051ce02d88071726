@NullMarked
package io.millrace.listeners.net;

import org.jspecify.annotations.NullMarked;
