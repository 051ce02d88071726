/// The metadata log of a node and the images built from it: opening the log, following it, serving
/// it to other nodes, and two views for the rest of the node.
@NullMarked
package io.millrace.cluster.metadata;

import org.jspecify.annotations.NullMarked;
