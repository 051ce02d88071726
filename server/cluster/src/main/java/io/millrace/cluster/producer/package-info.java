/// Produces a node's own records, such as those of the audit topic.
@NullMarked
package io.millrace.cluster.producer;

import org.jspecify.annotations.NullMarked;
