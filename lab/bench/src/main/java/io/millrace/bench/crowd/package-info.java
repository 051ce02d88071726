/// Heavy neighbours and scarce resources for real nodes.
@NullMarked
package io.millrace.bench.crowd;

import org.jspecify.annotations.NullMarked;
