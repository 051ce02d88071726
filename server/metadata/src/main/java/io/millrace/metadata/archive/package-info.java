/// The catalog of what the cluster has in its object store.
@NullMarked
package io.millrace.metadata.archive;

import org.jspecify.annotations.NullMarked;
