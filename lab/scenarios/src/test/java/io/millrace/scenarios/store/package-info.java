@NullMarked
package io.millrace.scenarios.store;

import org.jspecify.annotations.NullMarked;
