@NullMarked
package io.millrace.broker.login;

import org.jspecify.annotations.NullMarked;
