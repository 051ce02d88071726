/// Membership of groups, in both protocols, and committed offsets.
@NullMarked
package io.millrace.client.internal.group;

import org.jspecify.annotations.NullMarked;
