@NullMarked
package io.millrace.coordinator.group.streams.task;

import org.jspecify.annotations.NullMarked;
