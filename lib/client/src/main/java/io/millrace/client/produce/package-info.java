/// Options for producing records.
@NullMarked
package io.millrace.client.produce;

import org.jspecify.annotations.NullMarked;
