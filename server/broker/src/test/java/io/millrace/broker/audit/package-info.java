@NullMarked
package io.millrace.broker.audit;

import org.jspecify.annotations.NullMarked;
