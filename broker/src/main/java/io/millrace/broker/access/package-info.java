/// Authorization by the access rules of the cluster (ACLs).
@NullMarked
package io.millrace.broker.access;

import org.jspecify.annotations.NullMarked;
