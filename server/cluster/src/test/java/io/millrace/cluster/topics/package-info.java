@NullMarked
package io.millrace.cluster.topics;

import org.jspecify.annotations.NullMarked;
