@NullMarked
package io.millrace.schema.text;

import org.jspecify.annotations.NullMarked;
