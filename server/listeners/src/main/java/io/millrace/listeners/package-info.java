/// The listening sockets of a node, and the TLS that they and its outgoing connections use.
@NullMarked
package io.millrace.listeners;

import org.jspecify.annotations.NullMarked;
