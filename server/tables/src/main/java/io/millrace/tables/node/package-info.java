/// The feature, with its APIs, metrics and catalog.
@NullMarked
package io.millrace.tables.node;

import org.jspecify.annotations.NullMarked;
