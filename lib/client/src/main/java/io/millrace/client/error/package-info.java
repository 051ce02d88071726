/// The exceptions that the client throws.
@NullMarked
package io.millrace.client.error;

import org.jspecify.annotations.NullMarked;
