package io.weirlog.client;

import io.weirlog.v1.Problem;

/// Thrown when another process has joined the group with the same instance id and taken over the partitions. This
/// consumer can no longer read. Close it, and give each process a unique instance id.
public final class MemberFencedException extends WeirlogException {
    private static final long serialVersionUID = 1;

    MemberFencedException(Problem problem) {
        super(problem.getMessage(), problem, null, null);
    }
}
