/// Millrace's client: sends records, reads them, and administers a cluster. Start at [Client].
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
