/// Share sessions (KIP-932): the partitions that a member fetches from this broker, and the order
/// of its requests. Start at [ShareSessions].
@NullMarked
package io.millrace.queue.session;

import org.jspecify.annotations.NullMarked;
