package io.millrace.client.admin;

/// An entry in a list of groups.
///
/// @param type the group type: `consumer`, `classic`, `share` or `streams`; empty if the cluster
///   does not report it
/// @param state such as `Stable` or `Empty`; empty if the cluster does not report it
public record GroupSummary(String id, String type, String state) {}
