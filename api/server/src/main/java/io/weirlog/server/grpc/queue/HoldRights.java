package io.weirlog.server.grpc.queue;

import io.weirlog.common.SafeText;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.queue.HeldTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.v1.Problem;
import java.util.Collection;
import java.util.Optional;

/// A hold needs the right to alter or create the topic, so that a reader cannot fill another team's disks.
record HoldRights(HeldTopics held, CallRights rights) {
    /// @throws ProblemException if the client may not begin to hold one of the topics
    void require(Collection<String> topics) {
        ProblemException.throwIfPresent(refusal(topics));
    }

    /// A missing topic counts too, because the queue holds it once somebody creates it.
    Optional<Problem> refusal(Collection<String> topics) {
        return topics.stream()
                .filter(topic -> held.areOn() && !mayCreate(topic))
                .flatMap(topic -> refusal(topic).stream())
                .findFirst();
    }

    private boolean mayCreate(String topic) {
        return rights.isGranted(RequiredPermission.topic(Operation.CREATE, topic))
                || rights.isGranted(RequiredPermission.cluster(Operation.CREATE));
    }

    private Optional<Problem> refusal(String topic) {
        return rights.lastingRefusal(RequiredPermission.topic(Operation.ALTER_CONFIGS, topic))
                .map(denial -> denial.toBuilder()
                        .setMessage("a queue holds its unfinished jobs against retention, which needs the right to"
                                + " ALTER_CONFIGS or CREATE topic " + SafeText.quoted(topic)
                                + ". Get one of these rights, or give --no-hold (the setting hold=false):"
                                + " retention then also deletes unfinished jobs")
                        .build());
    }
}
