/// Commands that change users, ACLs, quotas and delegation tokens.
@NullMarked
package io.millrace.metadata.controller.access;

import org.jspecify.annotations.NullMarked;
