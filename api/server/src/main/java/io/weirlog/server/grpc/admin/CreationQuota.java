package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.controller.OwnRoom;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;

/// Refuses new partitions once a client has used up its creation quota (KIP-599). Delaying the request would not help,
/// because each partition is a permanent cost to the whole cluster.
final class CreationQuota {
    private final TopicLookup topics;
    private final OwnRoom room;

    CreationQuota(TopicLookup topics, OwnRoom room) {
        this.topics = topics;
        this.room = room;
    }

    /// Returns the reply that a proposal through this broker would get now.
    MetadataReply dryRun(MetadataCommand command) {
        var refusal = room.refusal(command);
        return refusal.isPresent() ? refusal.get() : topics.image().dryRun(command);
    }

    /// Charges the partitions to the quota. Must run in the client's call. A command that would be rejected is free,
    /// because many programs try to create their topics at every start.
    ///
    /// @throws ProblemException if the client is beyond its quota
    void charge(MetadataCommand command, int partitions) {
        var origin = RequestOrigin.current();
        if (!origin.isLimited(QuotaKey.PARTITIONS_CREATED_PER_MINUTE)
                || dryRun(command) instanceof MetadataReply.Rejected) {
            return;
        }
        var wait = origin.admit(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, partitions);
        if (!wait.isZero()) {
            throw new ProblemException(ServerProblems.quotaExceeded(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, wait));
        }
    }
}
