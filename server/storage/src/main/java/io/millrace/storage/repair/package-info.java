/// Finds damage in logs that are in use, and repairs it from other replicas.
@NullMarked
package io.millrace.storage.repair;

import org.jspecify.annotations.NullMarked;
