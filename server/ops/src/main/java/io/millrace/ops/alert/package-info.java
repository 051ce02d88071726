/// What the shipped alerts would say of a cluster at this moment.
@NullMarked
package io.millrace.ops.alert;

import org.jspecify.annotations.NullMarked;
