@NullMarked
package io.millrace.metadata.log;

import org.jspecify.annotations.NullMarked;
