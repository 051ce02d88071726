/// The feature: its part, its APIs and its metrics.
@NullMarked
package io.millrace.mirror.node;

import org.jspecify.annotations.NullMarked;
