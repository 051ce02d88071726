/// The audit topic, which records denied operations.
@NullMarked
package io.millrace.observe.audit;

import org.jspecify.annotations.NullMarked;
