/// What Avro, Protobuf and JSON Schema have in common.
@NullMarked
package io.millrace.schema.model;

import org.jspecify.annotations.NullMarked;
