/// The records that applications send and read, and their formats.
@NullMarked
package io.millrace.client.record;

import org.jspecify.annotations.NullMarked;
