@NullMarked
package io.millrace.scenarios.upgrade;

import org.jspecify.annotations.NullMarked;
