/// Log compaction, which keeps the latest record of each key.
@NullMarked
package io.millrace.storage.compaction;

import org.jspecify.annotations.NullMarked;
