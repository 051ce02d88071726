/// Copies the schemas of a registry that does not keep them in the source cluster.
@NullMarked
package io.millrace.mirror.schemas;

import org.jspecify.annotations.NullMarked;
