@NullMarked
package io.millrace.cluster.metadata;

import org.jspecify.annotations.NullMarked;
