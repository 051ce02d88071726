/// The APIs that manage leaders, replicas, nodes and log directories.
@NullMarked
package io.millrace.broker.api.cluster;

import org.jspecify.annotations.NullMarked;
