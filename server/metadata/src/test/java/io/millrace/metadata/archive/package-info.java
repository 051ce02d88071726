@NullMarked
package io.millrace.metadata.archive;

import org.jspecify.annotations.NullMarked;
