/// Not part of the API: anything in this package and below may change in any version.
@NullMarked
package io.millrace.client.internal;

import org.jspecify.annotations.NullMarked;
