/// Tests of the alerts.
@NullMarked
package io.millrace.ops.alert;

import org.jspecify.annotations.NullMarked;
