/// Types shared by all kinds of groups: the settings, metadata, timeouts and answers that they work
/// with ([GroupContext]), the groups by their ids, and the interface of each kind ([GroupPart]).
@NullMarked
package io.millrace.coordinator.group.context;

import org.jspecify.annotations.NullMarked;
