@NullMarked
package io.millrace.observe.history;

import org.jspecify.annotations.NullMarked;
