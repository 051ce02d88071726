/// Connections by which the HTTP pages of a node act as a user of the cluster.
@NullMarked
package io.millrace.listeners.tunnel;

import org.jspecify.annotations.NullMarked;
