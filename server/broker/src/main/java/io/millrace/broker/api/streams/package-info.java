/// The APIs of streams groups (KIP-1071). Their offsets, listing and deletion are those of all
/// groups.
@NullMarked
package io.millrace.broker.api.streams;

import org.jspecify.annotations.NullMarked;
