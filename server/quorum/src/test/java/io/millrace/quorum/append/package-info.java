@NullMarked
package io.millrace.quorum.append;

import org.jspecify.annotations.NullMarked;
