/// Deleted topics that can be undeleted: their expiry, and their transactions.
@NullMarked
package io.millrace.undelete;

import org.jspecify.annotations.NullMarked;
