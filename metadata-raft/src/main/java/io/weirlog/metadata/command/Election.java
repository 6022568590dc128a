package io.weirlog.metadata.command;

/// Describes the election that began a partition's new leader epoch.
///
/// @param clean false if the leader was in neither the in-sync nor the eligible set, so that acknowledged records may
///     be lost (R12). Such elections must be counted
public record Election(ElectionReason reason, boolean clean) {}
