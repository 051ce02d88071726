/// The state of tables: in the metadata, and in the store.
@NullMarked
package io.millrace.tables.state;

import org.jspecify.annotations.NullMarked;
