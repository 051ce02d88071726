/// Terminal output, and the text files of users.
@NullMarked
package io.millrace.cli.text;

import org.jspecify.annotations.NullMarked;
