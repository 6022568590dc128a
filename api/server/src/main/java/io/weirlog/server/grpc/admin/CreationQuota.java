package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;

/// Refuses new partitions of clients that have created as many as their quota allows (KIP-599). Each costs the whole
/// cluster something for good: to create them a little later would help nobody.
final class CreationQuota {
    private final TopicLookup topics;

    CreationQuota(TopicLookup topics) {
        this.topics = topics;
    }

    /// Must run in the client's call. A command that would be rejected counts for nothing: many programs create
    /// their topics each time that they start.
    ///
    /// @throws ProblemException if the client is beyond its quota
    void charge(MetadataCommand command, int partitions) {
        var origin = RequestOrigin.current();
        if (!origin.isLimited(QuotaKey.PARTITIONS_CREATED_PER_MINUTE)
                || topics.image().dryRun(command) instanceof MetadataReply.Rejected) {
            return;
        }
        var wait = origin.admit(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, partitions);
        if (!wait.isZero()) {
            throw new ProblemException(ServerProblems.quotaExceeded(QuotaKey.PARTITIONS_CREATED_PER_MINUTE, wait));
        }
    }
}
