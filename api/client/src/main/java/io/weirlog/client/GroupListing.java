package io.weirlog.client;

public record GroupListing(String group, GroupState state, int members, LeaderDescription coordinator) {}
