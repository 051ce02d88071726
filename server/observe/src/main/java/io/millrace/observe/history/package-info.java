/// The recent values of some metrics, for the charts of the console.
@NullMarked
package io.millrace.observe.history;

import org.jspecify.annotations.NullMarked;
