/// Object stores that are built on the other doors, and the interface to module `s3`.
@NullMarked
package io.millrace.host.store;

import org.jspecify.annotations.NullMarked;
