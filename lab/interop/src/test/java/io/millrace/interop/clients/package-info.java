/// Clients of several languages that produce, consume and administer.
@NullMarked
package io.millrace.interop.clients;

import org.jspecify.annotations.NullMarked;
