/// Authorization by the ACLs of the cluster.
@NullMarked
package io.millrace.broker.access;

import org.jspecify.annotations.NullMarked;
