/// The object store of a cluster: tiered topics, the backup, and its restore.
@NullMarked
package io.millrace.tiering;

import org.jspecify.annotations.NullMarked;
