/// Fetches records from partition leaders.
@NullMarked
package io.millrace.client.fetch;

import org.jspecify.annotations.NullMarked;
