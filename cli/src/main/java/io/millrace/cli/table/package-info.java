/// The commands for the tables of topics.
@NullMarked
package io.millrace.cli.table;

import org.jspecify.annotations.NullMarked;
