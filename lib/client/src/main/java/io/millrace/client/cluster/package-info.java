/// The client's cluster metadata, and the routing of requests to brokers.
@NullMarked
package io.millrace.client.cluster;

import org.jspecify.annotations.NullMarked;
