/// The exceptions that the client throws to programs.
@NullMarked
package io.millrace.client.error;

import org.jspecify.annotations.NullMarked;
