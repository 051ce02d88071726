/// Cluster administration for the `millrace cluster` commands.
@NullMarked
package io.millrace.client.internal.admin;

import org.jspecify.annotations.NullMarked;
