/// TLS, authentication and ACLs.
@NullMarked
package io.millrace.interop.security;

import org.jspecify.annotations.NullMarked;
