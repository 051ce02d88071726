/// Writes records that a node makes itself, such as those of the audit topic.
@NullMarked
package io.millrace.broker.producer;

import org.jspecify.annotations.NullMarked;
