/// Records as programs write and read them.
@NullMarked
package io.millrace.client.record;

import org.jspecify.annotations.NullMarked;
