@NullMarked
package io.millrace.scenarios.protocol;

import org.jspecify.annotations.NullMarked;
