/// The choices of a program that sends records.
@NullMarked
package io.millrace.client.produce;

import org.jspecify.annotations.NullMarked;
