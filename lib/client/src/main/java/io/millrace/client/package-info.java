/// The Millrace client: produces and consumes records, and administers a cluster. Start at
/// [Client].
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
