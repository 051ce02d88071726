/// The metadata log: the port [MetadataLog], and its single-node implementation.
@NullMarked
package io.millrace.metadata.log;

import org.jspecify.annotations.NullMarked;
