/// Opens logs after a clean stop or a crash. [RecoveryCase] lists every state that it may find.
@NullMarked
package io.millrace.storage.recovery;

import org.jspecify.annotations.NullMarked;
