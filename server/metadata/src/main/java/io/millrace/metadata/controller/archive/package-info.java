/// The commands that change the catalog of the object store.
@NullMarked
package io.millrace.metadata.controller.archive;

import org.jspecify.annotations.NullMarked;
