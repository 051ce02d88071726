/// Draws charts as SVG.
@NullMarked
package io.millrace.bench.svg;

import org.jspecify.annotations.NullMarked;
