package io.weirlog.mirror;

import io.weirlog.mirror.core.Commits;
import io.weirlog.mirror.core.CopiedTopic;
import io.weirlog.mirror.site.Site;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.SettleCopiesRequest;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the standby's brokers which copied transactions are final, so that they compact and archive them.
final class Settlement {
    private static final Logger LOG = LoggerFactory.getLogger(Settlement.class);

    private Settlement() {}

    /// Waits for no broker. One that misses the news gets that of the next checkpoint.
    ///
    /// @param commits are stored
    static void announce(Site target, Commits commits, List<CopiedTopic> topics) {
        var request = SettleCopiesRequest.newBuilder();
        for (var topic : topics) {
            Optional.ofNullable(commits.topics().get(Commits.name(topic.sourceId())))
                    .ifPresent(known -> request.addSettledBuilder()
                            .setTopicId(topic.copy().id())
                            .addAllOffsets(known.getSettledList()));
        }
        var settled = request.build();
        for (var broker : target.cluster(0).getBrokersList()) {
            Thread.startVirtualThread(() -> {
                try {
                    target.through(target.at(broker.getAddress()))
                            .callOnce(MirrorServiceGrpc.getSettleCopiesMethod(), settled);
                } catch (RuntimeException e) {
                    LOG.debug("{} has not learnt of a checkpoint", broker.getAddress(), e);
                }
            });
        }
    }
}
