@NullMarked
package io.millrace.rest;

import org.jspecify.annotations.NullMarked;
