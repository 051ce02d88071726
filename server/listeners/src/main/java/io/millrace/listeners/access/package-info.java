/// Authorization by the ACLs of the cluster.
@NullMarked
package io.millrace.listeners.access;

import org.jspecify.annotations.NullMarked;
