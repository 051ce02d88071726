/// The APIs that authenticate clients and manage users, ACLs, delegation tokens and quotas.
@NullMarked
package io.millrace.broker.api.access;

import org.jspecify.annotations.NullMarked;
