/// The APIs about deleted topics: list, undelete and purge.
@NullMarked
package io.millrace.broker.api.trash;

import org.jspecify.annotations.NullMarked;
