/// The groups of users, as the cluster stores them.
@NullMarked
package io.millrace.metadata.identity;

import org.jspecify.annotations.NullMarked;
