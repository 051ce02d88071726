/// Tables of topics, as other engines read them.
@NullMarked
package io.millrace.interop.tables;

import org.jspecify.annotations.NullMarked;
