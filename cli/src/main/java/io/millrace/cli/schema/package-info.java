/// The commands for a schema registry.
@NullMarked
package io.millrace.cli.schema;

import org.jspecify.annotations.NullMarked;
