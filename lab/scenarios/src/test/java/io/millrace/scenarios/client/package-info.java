@NullMarked
package io.millrace.scenarios.client;

import org.jspecify.annotations.NullMarked;
