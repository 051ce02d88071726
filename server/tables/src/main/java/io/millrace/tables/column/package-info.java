/// The columns of a table, and how they follow the schemas of records.
@NullMarked
package io.millrace.tables.column;

import org.jspecify.annotations.NullMarked;
