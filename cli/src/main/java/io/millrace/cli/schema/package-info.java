/// Keys and values whose schemas are in a schema registry, to JSON and back. Start at [Schemas]. No
/// other package names a class of Avro, so none is loaded before a schema is needed.
@NullMarked
package io.millrace.cli.schema;

import org.jspecify.annotations.NullMarked;
