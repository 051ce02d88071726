/// Deleted topics that can be undeleted: their expiry, and their transactions.
@NullMarked
package io.millrace.broker.trash;

import org.jspecify.annotations.NullMarked;
