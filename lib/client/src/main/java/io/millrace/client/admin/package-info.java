/// Looks at a cluster and changes it: topics, settings, groups.
@NullMarked
package io.millrace.client.admin;

import org.jspecify.annotations.NullMarked;
