@NullMarked
package io.millrace.observe.audit;

import org.jspecify.annotations.NullMarked;
