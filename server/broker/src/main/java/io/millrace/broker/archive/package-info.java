/// A broker's side of tiered storage and the backup: its APIs, its metrics, and its way to the
/// controller.
@NullMarked
package io.millrace.broker.archive;

import org.jspecify.annotations.NullMarked;
