/// Authentication of clients, by a login or by a certificate. Other clients are anonymous.
@NullMarked
package io.millrace.broker.login;

import org.jspecify.annotations.NullMarked;
