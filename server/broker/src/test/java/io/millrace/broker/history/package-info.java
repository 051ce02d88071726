@NullMarked
package io.millrace.broker.history;

import org.jspecify.annotations.NullMarked;
