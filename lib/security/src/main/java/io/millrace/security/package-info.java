/// Connection security for clients and servers: TLS (`tls`) and SASL authentication (`sasl`).
@NullMarked
package io.millrace.security;

import org.jspecify.annotations.NullMarked;
