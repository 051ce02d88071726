/// The ids by which clients know renamed topics.
@NullMarked
package io.millrace.metadata.alias;

import org.jspecify.annotations.NullMarked;
