/// The clients of a run, which record their operations for the checker.
@NullMarked
package io.millrace.chaos.workload;

import org.jspecify.annotations.NullMarked;
