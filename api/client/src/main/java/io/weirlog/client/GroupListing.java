package io.weirlog.client;

/// @param members the number of members
public record GroupListing(String group, GroupState state, int members, LeaderDescription coordinator) {}
