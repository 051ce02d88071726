/// File names, small files, open file descriptors and the settings of a log.
@NullMarked
package io.millrace.storage.file;

import org.jspecify.annotations.NullMarked;
