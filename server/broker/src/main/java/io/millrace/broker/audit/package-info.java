/// The audit topic, which records denied operations.
@NullMarked
package io.millrace.broker.audit;

import org.jspecify.annotations.NullMarked;
