@NullMarked
package io.millrace.coordinator.group.offset;

import org.jspecify.annotations.NullMarked;
