/// SASL authentication: the exchanges between client and server (RFC 4616, 5802, 7628). The
/// requests that carry them are defined elsewhere.
@NullMarked
package io.millrace.security.sasl;

import org.jspecify.annotations.NullMarked;
