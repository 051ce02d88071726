/// The APIs that write, read and delete records.
@NullMarked
package io.millrace.broker.api.record;

import org.jspecify.annotations.NullMarked;
