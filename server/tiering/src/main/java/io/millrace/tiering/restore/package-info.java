/// Reads a backup: decides what a restore brings back, verifies that, and carries it out.
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;
