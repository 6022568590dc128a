package io.weirlog.server.grpc.plan;

import java.util.List;

/// Plans the changes of settings, brokers, leaders, schemas and transactions.
final class ClusterPlans {
    static final List<Planner<?, ?>> ALL = List.of();

    private ClusterPlans() {}
}
