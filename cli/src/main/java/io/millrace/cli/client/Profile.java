package io.millrace.cli.client;

import org.jspecify.annotations.Nullable;

/// How to reach a cluster.
///
/// @param config the path of a [SecurityFile]; null if connections are not protected
public record Profile(String bootstrap, @Nullable String config) {}
