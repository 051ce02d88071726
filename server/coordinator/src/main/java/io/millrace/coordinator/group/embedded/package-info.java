/// The *embedded protocol*: bytes that members of the classic protocol exchange through the
/// coordinator. Consumer groups can have such members too.
@NullMarked
package io.millrace.coordinator.group.embedded;

import org.jspecify.annotations.NullMarked;
