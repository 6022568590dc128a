/// Plans: what a change would do, in words for a person, and the confirmation that makes exactly that change (ADR 186).
/// Begin with [PlanApi]. Each area lists its [Planner]s in one class, such as [TopicPlans]. They write into a [Draft].
@NullMarked
package io.weirlog.server.grpc.plan;

import org.jspecify.annotations.NullMarked;
