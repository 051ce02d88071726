/// Authentication of clients, by SASL or by certificate (mTLS). Other clients are anonymous.
@NullMarked
package io.millrace.listeners.login;

import org.jspecify.annotations.NullMarked;
