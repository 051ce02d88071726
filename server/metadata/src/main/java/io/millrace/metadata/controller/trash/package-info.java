/// The commands about deleted topics: undelete, purge and expiry.
@NullMarked
package io.millrace.metadata.controller.trash;

import org.jspecify.annotations.NullMarked;
