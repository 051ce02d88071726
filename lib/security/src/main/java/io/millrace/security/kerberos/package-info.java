/// SASL with Kerberos (GSSAPI), on the JDK's implementation. That reads its own clock, files and
/// `krb5.conf`, so it cannot run in the simulator.
@NullMarked
package io.millrace.security.kerberos;

import org.jspecify.annotations.NullMarked;
