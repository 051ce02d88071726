/// Two simulated clusters, of which one mirrors the other.
@NullMarked
package io.millrace.scenarios.mirror;

import org.jspecify.annotations.NullMarked;
