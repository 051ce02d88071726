/// Takes a server's settings from environment variables, and in the container image from the
/// variables and files of Kafka's images.
@NullMarked
package io.millrace.cli.environment;

import org.jspecify.annotations.NullMarked;
