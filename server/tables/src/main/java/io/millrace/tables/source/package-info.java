/// Reads the committed records of a partition as rows.
@NullMarked
package io.millrace.tables.source;

import org.jspecify.annotations.NullMarked;
