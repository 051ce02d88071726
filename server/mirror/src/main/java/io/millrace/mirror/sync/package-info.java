/// Copies everything but records: topics, settings, offsets of groups, ACLs and quotas.
@NullMarked
package io.millrace.mirror.sync;

import org.jspecify.annotations.NullMarked;
