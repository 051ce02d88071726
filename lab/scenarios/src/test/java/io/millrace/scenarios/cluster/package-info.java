@NullMarked
package io.millrace.scenarios.cluster;

import org.jspecify.annotations.NullMarked;
