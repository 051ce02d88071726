/// The agreed state of the cluster: the image ([ClusterImage]), its parts, and the differences
/// between two images ([ImageDelta]).
@NullMarked
package io.millrace.metadata;

import org.jspecify.annotations.NullMarked;
