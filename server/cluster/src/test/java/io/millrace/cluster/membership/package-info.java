@NullMarked
package io.millrace.cluster.membership;

import org.jspecify.annotations.NullMarked;
