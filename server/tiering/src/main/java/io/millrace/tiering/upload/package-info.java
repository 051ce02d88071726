/// How a leader copies its partitions to the store, and keeps them tidy there.
@NullMarked
package io.millrace.tiering.upload;

import org.jspecify.annotations.NullMarked;
