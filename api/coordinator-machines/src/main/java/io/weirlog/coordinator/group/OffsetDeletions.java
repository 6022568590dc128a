package io.weirlog.coordinator.group;

import io.weirlog.common.TopicId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Optional;

/// Deletes committed offsets and whole groups.
final class OffsetDeletions {
    private final GroupStore store;
    private final SubscribedTopics topics;
    private final ClassicGroups classic;
    private final Offsets offsets;
    private final TransactionalOffsets transactional;

    OffsetDeletions(
            GroupStore store,
            SubscribedTopics topics,
            ClassicGroups classic,
            Offsets offsets,
            TransactionalOffsets transactional) {
        this.store = store;
        this.topics = topics;
        this.classic = classic;
        this.offsets = offsets;
        this.transactional = transactional;
    }

    GroupReply delete(GroupRequest.DeleteOffsets delete, Changes changes) {
        var group = store.group(delete.group());
        if (group.isEmpty()) {
            return Offsets.unknownGroup(delete.group());
        }
        var unsure =
                classic.unsure(delete.group()).or(() -> transactional.unstable(delete.group(), delete.partitions()));
        if (unsure.isPresent()) {
            return unsure.get();
        }
        var results = new ArrayList<Optional<GroupReply.Refused>>();
        var read = new HashSet<TopicId>();
        group.get().members().values().forEach(metadata -> read.addAll(topics.of(metadata)));
        for (var partition : delete.partitions()) {
            var topic = topics.topics().name(partition.topicId()).orElse("");
            if (read.contains(partition.topicId()) || classic.mayRead(delete.group(), topic)) {
                results.add(Optional.of(RequestChecks.refused(
                        GroupError.GROUP_NOT_EMPTY,
                        "group '%s' has members that read partition %s: stop them first"
                                .formatted(delete.group(), topics.topics().text(partition)))));
                continue;
            }
            results.add(Optional.empty());
            if (!delete.validateOnly() && group.get().offsets().containsKey(partition)) {
                changes.put(new GroupRecord.OffsetRemoved(delete.group(), partition));
                changes.endPart();
            }
        }
        return new GroupReply.PartitionResults(results);
    }

    GroupReply deleteGroup(GroupRequest.DeleteGroup delete, Changes changes) {
        var group = store.group(delete.group());
        if (group.isEmpty()) {
            return Offsets.unknownGroup(delete.group());
        }
        var refused = offsets.notEmpty(delete.group(), "stop its members first")
                .or(() -> transactional.unstable(delete.group(), _ -> true));
        if (refused.isPresent()) {
            return refused.get();
        }
        if (!delete.validateOnly()) {
            store.kept().of(delete.group()).forEach(kept -> OffsetExpiry.forget(kept, changes));
            for (var removal : group.get().removals()) {
                changes.put(removal);
                changes.endPart();
            }
        }
        return new GroupReply.Done();
    }
}
