/// The manifests that make an archive a backup, and the deletion of what none of them needs.
@NullMarked
package io.millrace.tiering.backup;

import org.jspecify.annotations.NullMarked;
