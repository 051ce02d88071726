/// Records and queues over HTTP, through a client that acts as the sender of each request.
@NullMarked
package io.millrace.rest;

import org.jspecify.annotations.NullMarked;
