/// Writes and reads the Parquet files of tables, in memory and without Hadoop.
@NullMarked
package io.millrace.iceberg.parquet;

import org.jspecify.annotations.NullMarked;
