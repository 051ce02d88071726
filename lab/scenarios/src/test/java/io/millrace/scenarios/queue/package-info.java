@NullMarked
package io.millrace.scenarios.queue;

import org.jspecify.annotations.NullMarked;
