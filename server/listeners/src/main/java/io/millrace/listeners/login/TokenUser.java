package io.millrace.listeners.login;

/// The user of a verified token.
///
/// @param endMs when the token expires
public record TokenUser(Principal principal, long endMs) {}
