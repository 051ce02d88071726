/// Connections by which the HTTP pages of a node act as a user of the cluster.
@NullMarked
package io.millrace.broker.tunnel;

import org.jspecify.annotations.NullMarked;
