/// Protobuf schemas and data.
@NullMarked
package io.millrace.schema.protobuf;

import org.jspecify.annotations.NullMarked;
