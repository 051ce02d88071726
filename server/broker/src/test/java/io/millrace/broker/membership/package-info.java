@NullMarked
package io.millrace.broker.membership;

import org.jspecify.annotations.NullMarked;
