/// Produces a node's own records, such as those of the audit topic.
@NullMarked
package io.millrace.broker.producer;

import org.jspecify.annotations.NullMarked;
