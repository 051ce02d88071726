/// The admin API: inspects and changes topics, settings and groups.
@NullMarked
package io.millrace.client.admin;

import org.jspecify.annotations.NullMarked;
