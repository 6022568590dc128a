package io.weirlog.client;

/// One thing that is wrong with a cluster.
///
/// @param kind such as `LEADERLESS_PARTITIONS`
/// @param count the number of affected brokers or partitions
/// @param message a human-readable description
public record HealthProblem(String kind, int count, String message) {}
