@NullMarked
package io.millrace.broker.topics;

import org.jspecify.annotations.NullMarked;
