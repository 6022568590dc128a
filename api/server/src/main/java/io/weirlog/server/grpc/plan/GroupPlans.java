package io.weirlog.server.grpc.plan;

import java.util.List;

/// Plans the changes of groups, queues and jobs.
final class GroupPlans {
    static final List<Planner<?, ?>> ALL = List.of();

    private GroupPlans() {}
}
