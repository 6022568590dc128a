package io.weirlog.server.grpc.plan;

import java.util.List;

/// Plans the changes of users, tokens, roles, rules and quotas.
final class AccessPlans {
    static final List<Planner<?, ?>> ALL = List.of();

    private AccessPlans() {}
}
