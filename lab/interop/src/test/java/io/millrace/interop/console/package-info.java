/// The console in a browser, with the data of a company.
@NullMarked
package io.millrace.interop.console;

import org.jspecify.annotations.NullMarked;
