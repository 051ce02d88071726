/// Finds errors of a cluster in the history of what its clients did and saw. Start at [Checker].
/// This is plain Java, so that simulations and tests with real processes can both use it.
@NullMarked
package io.millrace.checker;

import org.jspecify.annotations.NullMarked;
