package io.millrace.client.admin;

/// A group in a list.
///
/// @param type of its protocol: `consumer`, `classic`, `share` or `streams`; empty if the cluster
///   does not say
/// @param state such as `Stable` or `Empty`; empty if the cluster does not say
public record GroupSummary(String id, String type, String state) {}
