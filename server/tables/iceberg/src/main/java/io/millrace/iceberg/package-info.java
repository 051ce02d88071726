/// Keeps tables in Apache Iceberg's format 2.
@NullMarked
package io.millrace.iceberg;

import org.jspecify.annotations.NullMarked;
