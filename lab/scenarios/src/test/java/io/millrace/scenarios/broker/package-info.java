@NullMarked
package io.millrace.scenarios.broker;

import org.jspecify.annotations.NullMarked;
