/// The log of metadata records: the port [MetadataLog], and the log of a node that keeps the
/// metadata alone.
@NullMarked
package io.millrace.metadata.log;

import org.jspecify.annotations.NullMarked;
