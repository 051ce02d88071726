@NullMarked
package io.millrace.scenarios.workload;

import org.jspecify.annotations.NullMarked;
