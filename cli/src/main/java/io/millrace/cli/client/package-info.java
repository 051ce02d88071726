/// The base of all commands that connect to a cluster: options, profiles and the client file. Start
/// at [ClientCommand].
@NullMarked
package io.millrace.cli.client;

import org.jspecify.annotations.NullMarked;
