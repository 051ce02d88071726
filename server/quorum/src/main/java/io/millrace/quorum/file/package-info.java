/// Small files that a voter keeps beside those of Ratis.
@NullMarked
package io.millrace.quorum.file;

import org.jspecify.annotations.NullMarked;
