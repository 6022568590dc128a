package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupOracle.require;

import io.weirlog.common.TopicPartition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Checks a simulated group that converts between Kafka's protocols.
final class MixedOracle {
    private final GroupSim sim;
    private final Set<SimKafkaConsumer> running = new LinkedHashSet<>();

    MixedOracle(GroupSim sim) {
        this.sim = sim;
    }

    void begins(SimKafkaConsumer consumer) {
        running.add(consumer);
    }

    void ends(SimKafkaConsumer consumer) {
        running.remove(consumer);
    }

    /// Counts the conversion, if any, in a record that is about to be committed.
    void count(GroupRecord record) {
        if (record instanceof GroupRecord.GroupChanged(var id, var meta) && id.equals(GroupSim.GROUP)) {
            var before = sim.oracle().group().meta();
            if (before.hasMembers() && before.isKafkaConsumer() != meta.isKafkaConsumer()) {
                sim.count(meta.isKafkaConsumer() ? "upgrades" : "downgrades");
            }
        }
    }

    /// The classic protocol cannot keep G1 against a stale JoinGroup, whose report the leader believes. So only groups
    /// whose coordinator assigns get one.
    static boolean mayRepeat(GroupRequest request, List<SimBatch> log) {
        if (!(request instanceof GroupRequest.Classic(ClassicRequest.Join _))) {
            return true;
        }
        var group = new Group(GroupSim.GROUP);
        log.stream()
                .flatMap(batch -> batch.records().stream())
                .filter(record -> record.group().equals(GroupSim.GROUP))
                .forEach(group::apply);
        return !group.members().isEmpty();
    }

    /// G1: two members never hold one partition. Classic members know topics only by name, so this does not hold for
    /// them while a topic is created anew.
    void takes(SimKafkaConsumer taker, TopicPartition partition) {
        sim.count("partitions taken");
        var isRecreated = !partition.topicId().equals(GroupBench.ORDERS);
        for (var other : running) {
            if (isRecreated && (taker.isClassic() || other.isClassic())) {
                continue;
            }
            require(
                    !other.owned().contains(partition) || !isMember(other) || !isMember(taker),
                    "G1: %s takes %s from %s",
                    taker,
                    partition,
                    other);
        }
    }

    /// A consumer counts even without records while none of its timeouts can have passed, so a conversion cannot hide
    /// it. But the delayed join of an earlier process may replace a static member at any time.
    private boolean isMember(SimKafkaConsumer consumer) {
        var plan = sim.plan();
        var mayBeReplaced = plan.statics()
                && (plan.has(GroupSimPlan.Fault.MESSAGE_TWICE) || plan.has(GroupSimPlan.Fault.BROKER_PAUSE));
        return isStored(consumer.ref())
                || (!mayBeReplaced
                        && consumer.isClassic()
                        && consumer.unconfirmedMillis() < Math.min(plan.sessionMillis(), plan.rebalanceMillis()));
    }

    private boolean isStored(GroupRequest.MemberRef ref) {
        return sim.oracle()
                .group()
                .current(ref.member())
                .filter(current -> current.joinEpoch() <= ref.epoch())
                .isPresent();
    }

    /// G3: a commit comes from a stored member, or names the generation of a classic group.
    void commits(GroupRequest.MemberRef by) {
        var group = sim.oracle().group();

        if (group.meta().isDowngrading()) {
            sim.count("commits during a downgrade");
        }
        require(
                group.members().isEmpty()
                        ? by.epoch()
                                == group.meta()
                                        .generations()
                                        .getOrDefault(by.member(), group.meta().epoch())
                        : isStored(by),
                "G3: %s commits in %s",
                by,
                group.meta());
    }

    /// G4: each partition has one owner, and the group is classic if all members are. Returns the sum of their epochs.
    int atRest() {
        var group = sim.oracle().group();
        if (running.isEmpty()) {
            require(!group.meta().hasMembers(), "G4: a group that everybody has left has members");
            return 0;
        }
        var owned =
                running.stream().flatMap(one -> one.owned().stream()).sorted().toList();
        require(owned.equals(SimKafkaConsumer.partitions(sim.currentTopics())), "G4: %s own %s", running, owned);
        var isClassic = running.stream().allMatch(SimKafkaConsumer::isClassic);
        require(
                (isClassic ? group.meta().classicMembers() : group.members().size()) == running.size()
                        && group.isStable()
                        && !group.meta().isDowngrading(),
                "G4: %s are in %s",
                running,
                group.records());
        if (group.hasClassicMembers()) {
            sim.count("mixed groups at rest");
        }
        return running.stream().mapToInt(one -> one.ref().epoch()).sum();
    }
}
