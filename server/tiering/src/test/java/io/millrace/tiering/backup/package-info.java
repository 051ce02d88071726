@NullMarked
package io.millrace.tiering.backup;

import org.jspecify.annotations.NullMarked;
