package io.weirlog.cli.conformance;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.Json;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// A group consumer of the Java driver. It commits only on command, and only the records returned in its answers.
final class JavaDriverMember extends JavaDriverConsumer {
    private final GroupConsumer consumer;
    private final Changes changes;

    private JavaDriverMember(GroupConsumer consumer, Changes changes) {
        super(consumer);
        this.consumer = consumer;
        this.changes = changes;
    }

    static JavaDriverMember join(WeirlogClient client, JsonObject command) throws UnsupportedByDriver {
        var changes = new Changes();
        var options = GroupOptions.builder(command.get("group").getAsString())
                .topic(command.get("topic").getAsString())
                .manualCommits()
                .listener(changes);
        var start = JavaDriver.startAt(command.get("from"));
        if (start instanceof StartAt.AtOffset) {
            throw new UnsupportedByDriver("the client's groups cannot start at a fixed offset");
        }
        options.start(start);
        if (command.has("instance")) {
            options.instanceId(command.get("instance").getAsString());
        }
        var consumer = client.groupConsumer(options.build());
        try {
            var member = new JavaDriverMember(consumer, changes);
            member.pollUntil(() -> consumer.memberId().isPresent());
            return member;
        } catch (WeirlogException e) {
            consumer.close();
            throw e;
        }
    }

    @Override
    void next(JsonObject command, JsonObject answer) {
        try {
            var _ = consumer.assignment(); // A closed consumer must fail, even if changes are left to report.
            if (!hasBuffered() && changes.isEmpty()) {
                poll(wait(command));
            }
        } finally {
            // A failed poll may also have lost partitions.
            boolean anyRevoked = changes.tell(answer);
            give(anyRevoked ? 0 : max(command), answer);
        }
    }

    @Override
    void given(ConsumerRecord record) {
        changes.given.put(record.partitionRef(), GroupPosition.after(record));
    }

    @Override
    void commit() {
        consumer.commit(changes.given);
    }

    @Override
    void seek(PartitionRef partition, StartAt position) {
        changes.given.remove(partition);
        super.seek(partition, position);
    }

    /// The assignment changes to report. A poll's callbacks precede its records, but in an answer the revocations
    /// follow the records. So records and assignments after a revocation wait for the next answer.
    private static final class Changes implements RebalanceListener {
        private final Set<Integer> assigned = new TreeSet<>();
        private final Set<Integer> revoked = new TreeSet<>();
        private final Set<Integer> assignedLater = new TreeSet<>();
        /// The position to commit for each owned partition.
        private final Map<PartitionRef, GroupPosition> given = new HashMap<>();

        boolean isEmpty() {
            return assigned.isEmpty() && revoked.isEmpty();
        }

        /// Moves the pending changes into the answer, and returns whether a partition was revoked.
        boolean tell(JsonObject answer) {
            answer.add("assigned", array(assigned));
            answer.add("revoked", array(revoked));
            boolean anyRevoked = !revoked.isEmpty();
            revoked.clear();
            assigned.clear();
            assigned.addAll(assignedLater);
            assignedLater.clear();
            return anyRevoked;
        }

        private static JsonArray array(Set<Integer> partitions) {
            return Json.array(partitions, JsonPrimitive::new);
        }

        @Override
        public void onAssigned(GroupConsumer member, Set<PartitionRef> partitions) {
            var to = revoked.isEmpty() ? assigned : assignedLater;
            partitions.forEach(partition -> to.add(partition.partition()));
        }

        @Override
        public void onRevoked(GroupConsumer member, Set<PartitionRef> partitions) {
            for (var partition : partitions) {
                given.remove(partition);
                if (!assignedLater.remove(partition.partition())) {
                    revoked.add(partition.partition());
                }
            }
        }

        @Override
        public void onLost(GroupConsumer member, Set<PartitionRef> partitions) {
            onRevoked(member, partitions);
        }
    }
}
