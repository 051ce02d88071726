/// The tables of topics, as the metadata know them.
@NullMarked
package io.millrace.metadata.table;

import org.jspecify.annotations.NullMarked;
