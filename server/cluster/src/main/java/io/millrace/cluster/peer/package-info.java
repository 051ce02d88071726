/// Requests to other nodes: to brokers by their ids, and to the active controller.
@NullMarked
package io.millrace.cluster.peer;

import org.jspecify.annotations.NullMarked;
