/// A broker's side of tiered storage and the backup: its APIs, its metrics, and its way to the
/// controller.
@NullMarked
package io.millrace.tiering.node;

import org.jspecify.annotations.NullMarked;
