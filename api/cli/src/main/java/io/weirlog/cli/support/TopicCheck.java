package io.weirlog.cli.support;

import io.weirlog.client.TopicDescription;
import io.weirlog.client.WeirlogClient;
import java.util.Optional;

/// Reports a misspelt topic at once. Producers and consumers would wait for it, since it may just have been created.
public final class TopicCheck {
    private TopicCheck() {}

    /// @param partition a partition that must also exist, if any
    public static void require(WeirlogClient client, String topic, Optional<Integer> partition) throws CommandFailed {
        var description = client.admin().describeTopic(topic);
        if (partition.isPresent()) {
            partition(description, partition.get());
        }
    }

    public static void partition(TopicDescription topic, int partition) throws CommandFailed {
        int partitions = topic.partitions().size();
        if (partition < 0 || partition >= partitions) {
            throw new CommandFailed("topic " + topic.name() + " has " + Quantities.count(partitions, "partition")
                    + ", numbered from 0: there is no partition " + partition);
        }
    }
}
