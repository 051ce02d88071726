/// Tests of the archive that users install.
@NullMarked
package io.millrace.archive;

import org.jspecify.annotations.NullMarked;
