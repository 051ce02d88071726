/// Access to the internal state of Ratis.
@NullMarked
package io.millrace.quorum.engine;

import org.jspecify.annotations.NullMarked;
