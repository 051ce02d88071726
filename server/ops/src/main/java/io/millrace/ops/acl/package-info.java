/// Parses ACLs, and evaluates them as a broker does.
@NullMarked
package io.millrace.ops.acl;

import org.jspecify.annotations.NullMarked;
