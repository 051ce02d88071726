/// Identifies topics in requests.
@NullMarked
package io.millrace.client.internal.cluster;

import org.jspecify.annotations.NullMarked;
