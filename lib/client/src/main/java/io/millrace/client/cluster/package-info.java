/// A client's metadata of a cluster, and the routing of requests to nodes.
@NullMarked
package io.millrace.client.cluster;

import org.jspecify.annotations.NullMarked;
