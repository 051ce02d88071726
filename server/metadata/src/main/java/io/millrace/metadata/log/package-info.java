/// The metadata log: the interface [MetadataLog], and its single-node implementation.
@NullMarked
package io.millrace.metadata.log;

import org.jspecify.annotations.NullMarked;
