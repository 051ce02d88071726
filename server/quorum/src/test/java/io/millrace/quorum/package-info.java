@NullMarked
package io.millrace.quorum;

import org.jspecify.annotations.NullMarked;
