/// The APIs of share groups (KIP-932): membership, offsets, fetching, acknowledging, and their
/// stored state.
@NullMarked
package io.millrace.queue.api;

import org.jspecify.annotations.NullMarked;
