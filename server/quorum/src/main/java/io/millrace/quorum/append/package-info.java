/// Keeps the messages that replicate the log small. Ratis sends no heartbeat during a request, so
/// over a slow link a large one makes the leader and the follower take each other for dead.
@NullMarked
package io.millrace.quorum.append;

import org.jspecify.annotations.NullMarked;
