@NullMarked
package io.millrace.listeners.pages;

import org.jspecify.annotations.NullMarked;
