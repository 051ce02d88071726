/// Decides what a broker does for which table, and when.
@NullMarked
package io.millrace.tables.work;

import org.jspecify.annotations.NullMarked;
