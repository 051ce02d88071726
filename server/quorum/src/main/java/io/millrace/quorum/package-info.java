/// The metadata log replicated across several nodes. The engine is Apache Ratis; none of its types
/// leave this module.
@NullMarked
package io.millrace.quorum;

import org.jspecify.annotations.NullMarked;
