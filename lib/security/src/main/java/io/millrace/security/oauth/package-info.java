/// Gets OAuth tokens for a client.
@NullMarked
package io.millrace.security.oauth;

import org.jspecify.annotations.NullMarked;
