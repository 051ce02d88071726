/// Consumes records as a member of a share group, and acknowledges them.
@NullMarked
package io.millrace.client.internal.queue;

import org.jspecify.annotations.NullMarked;
