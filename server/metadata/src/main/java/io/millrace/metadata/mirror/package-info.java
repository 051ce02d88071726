/// The mirrors of other clusters, as a part of the metadata.
@NullMarked
package io.millrace.metadata.mirror;

import org.jspecify.annotations.NullMarked;
