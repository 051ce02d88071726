/// Runs the tests and checks of a build for `build/test`. Start at [io.millrace.runner.Runner].
@NullMarked
package io.millrace.runner;

import org.jspecify.annotations.NullMarked;
