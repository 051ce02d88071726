/// Groups, queues, transactions, and the applications that are built on them.
@NullMarked
package io.millrace.interop.groups;

import org.jspecify.annotations.NullMarked;
