/// The checklist for production. [Survey] asks a cluster for its [ClusterFacts], and [Checklist]
/// judges them without IO.
@NullMarked
package io.millrace.ops.check;

import org.jspecify.annotations.NullMarked;
