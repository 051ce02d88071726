/// Connections to the nodes of a cluster, for brokers, tools and clients alike.
@NullMarked
package io.millrace.connection;

import org.jspecify.annotations.NullMarked;
