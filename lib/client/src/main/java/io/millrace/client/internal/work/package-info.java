/// Hands the records of a group's partitions to handlers, and commits what they have done.
@NullMarked
package io.millrace.client.internal.work;

import org.jspecify.annotations.NullMarked;
