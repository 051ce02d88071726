/// Tests of share groups.
@NullMarked
package io.millrace.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
