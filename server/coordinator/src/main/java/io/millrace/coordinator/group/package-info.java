/// Consumer groups and their offsets: the machine [GroupMachine] over `__consumer_offsets`.
@NullMarked
package io.millrace.coordinator.group;

import org.jspecify.annotations.NullMarked;
