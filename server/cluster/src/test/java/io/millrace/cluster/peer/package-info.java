@NullMarked
package io.millrace.cluster.peer;

import org.jspecify.annotations.NullMarked;
