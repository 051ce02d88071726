/// Tools for the directory of a stopped broker: inspection, trial recovery and import.
@NullMarked
package io.millrace.storage.offline;

import org.jspecify.annotations.NullMarked;
