@NullMarked
package io.millrace.listeners.login;

import org.jspecify.annotations.NullMarked;
