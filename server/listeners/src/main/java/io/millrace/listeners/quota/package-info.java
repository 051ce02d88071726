/// Client quotas: measures usage, and throttles clients that exceed their quota.
@NullMarked
package io.millrace.listeners.quota;

import org.jspecify.annotations.NullMarked;
