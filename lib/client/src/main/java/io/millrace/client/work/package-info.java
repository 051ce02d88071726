/// Options for handling records in a consumer group.
@NullMarked
package io.millrace.client.work;

import org.jspecify.annotations.NullMarked;
