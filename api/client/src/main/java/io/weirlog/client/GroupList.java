package io.weirlog.client;

import java.util.List;

/// @param groups in the order of their names
/// @param missing the errors of unreachable coordinators, whose groups are not listed
public record GroupList(List<GroupListing> groups, List<WeirlogException> missing) {
    public GroupList {
        groups = List.copyOf(groups);
        missing = List.copyOf(missing);
    }
}
