/// Group membership in the classic and consumer protocols, and committed offsets.
@NullMarked
package io.millrace.client.internal.group;

import org.jspecify.annotations.NullMarked;
