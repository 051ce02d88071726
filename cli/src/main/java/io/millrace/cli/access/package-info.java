/// `millrace user` and `millrace acl`.
@NullMarked
package io.millrace.cli.access;

import org.jspecify.annotations.NullMarked;
