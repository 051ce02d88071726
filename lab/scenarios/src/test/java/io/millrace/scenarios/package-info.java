@NullMarked
package io.millrace.scenarios;

import org.jspecify.annotations.NullMarked;
