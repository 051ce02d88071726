@NullMarked
package io.millrace.scenarios.planted;

import org.jspecify.annotations.NullMarked;
