package io.weirlog.coordinator.group;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.HeldAnswers;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.Silence;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// A coordinator as [GroupResult] wants it to be: the machine, the log, and answers that wait.
final class SimCoordinator {
    private static final int CHECK_EVERY = 150;
    private static final int TOPICS_CHECK_MILLIS = 20;

    private final GroupSim sim;
    private final SimGroupBroker broker;
    private final int epoch;
    private final GroupMachine machine;
    private final HeldAnswers<GroupResult.Answer> held;
    private final Map<RequestNumber, GroupSim.Call> calls = new HashMap<>();
    private final Map<MemberId, CurrentAssignment> currents = new HashMap<>();
    private final Map<MemberId, Silence.Overdue> inherited = new HashMap<>();
    private long answersSinceMillis;
    private long tickets;
    private long ticks;
    private long steps;
    private boolean over;

    SimCoordinator(GroupSim sim, SimGroupBroker broker, int epoch) {
        this.sim = sim;
        this.broker = broker;
        this.epoch = epoch;
        machine = sim.newMachine();
        sim.compacted(broker.log()).forEach(record -> {
            machine.replay(record);
            note(record);
        });
        machine.records().forEach(record -> {
            if (record instanceof GroupRecord.SilenceChanged(var _, var member, var overdue)) {
                sim.count("silences continued");
                inherited.put(member, overdue);
            }
        });
        sim.checkReplay("a compacted log", machine, broker.log());
        held = sim.switches()
                .heldAnswers(new LeaderEpoch(epoch), new Offset(broker.log().size()));
        step(new GroupEvent.Loaded(broker.now()));
        followTopics();
    }

    void topicsChanged(Topics topics) {
        step(new GroupEvent.TopicsChanged(broker.now(), topics));
    }

    void request(GroupRequest request, GroupSim.Call call) {
        var requestNumber = new RequestNumber(++tickets);
        calls.put(requestNumber, call);
        step(new GroupEvent.Requested(broker.now(), requestNumber, request));
    }

    void watermark(int leaderEpoch, int end) {
        answer(held.committed(new LeaderEpoch(leaderEpoch), new Offset(end)));
    }

    /// Another one leads, or what became of an append is not known: nobody is answered any more.
    void resign() {
        over = true;
        if (!sim.switches().has(GroupBug.FOREIGN_RECORDS_COUNT)) {
            calls.values().forEach(GroupSim.Call::fail);
            calls.clear();
        }
    }

    private void step(GroupEvent event) {
        if (over) {
            return;
        }
        var wasLoading = machine.metadataIndexNeeded().isPresent();
        var outcome = machine.step(event);
        if (wasLoading) {
            answersSinceMillis = sim.nowMillis();
        }
        outcome.records().forEach(record -> {
            if (event instanceof GroupEvent.Tick) {
                checkFencing(record);
            }
            note(record);
        });
        if (!append(outcome.parts())) {
            resign();
            sim.deliver(broker, broker::begin);
            return;
        }
        hold(outcome);
        if (++steps % CHECK_EVERY == 0 && !sim.switches().has(GroupBug.GO_ON_AFTER_FAILED_APPEND)) {
            sim.checkReplay("its log", machine, broker.log());
        }
        scheduleTick();
    }

    private void note(GroupRecord record) {
        if (record instanceof GroupRecord.CurrentChanged(var group, var member, var current)
                && group.equals(GroupSim.GROUP)) {
            currents.put(member, current);
        }
    }

    /// G4: who keeps nothing back is fenced for its silence only, and that lasts for a session of this coordinator.
    /// A stored silence counts towards it, but the member has time to return.
    private void checkFencing(GroupRecord record) {
        if (record instanceof GroupRecord.MemberRemoved(var _, var member)) {
            var current = Objects.requireNonNull(currents.get(member));
            long storedMillis = Optional.ofNullable(inherited.get(member))
                    .map(one -> Math.min(
                            one.silentMillis(), sim.plan().sessionMillis() - GroupSim.SILENCE.returnMillisMin()))
                    .orElse(0);
            long arrivedMillis = broker.silentSinceMillis(member, current);
            var since = arrivedMillis > answersSinceMillis ? arrivedMillis : answersSinceMillis - storedMillis;
            if (current.revoking().isEmpty()
                    && sim.nowMillis() - since < sim.plan().sessionMillis()) {
                throw new GroupOracle.Violation("G4: %s is fenced after %d ms, and its session is %d ms long"
                        .formatted(member, sim.nowMillis() - since, sim.plan().sessionMillis()));
            }
            GroupOracle.require(
                    !current.revoking().isEmpty()
                            || sim.oracle().unansweredMillis(member)
                                    >= sim.plan().sessionMillis()
                            || broker != sim.leader(),
                    "G4: %s is fenced within a session of its last heartbeat",
                    member);
            sim.count("members fenced");
        }
    }

    private void hold(GroupResult outcome) {
        if (outcome.parts().isEmpty()
                && !outcome.answers().isEmpty()
                && !sim.switches().has(GroupBug.DEPOSED_COORDINATOR_ANSWERS)) {
            broker.confirm(epoch, () -> answer(held.hold(outcome.answers())));
        } else {
            answer(held.hold(outcome.answers()));
        }
    }

    /// The log may have been written with newer metadata than this broker has followed.
    private void followTopics() {
        if (!over && machine.metadataIndexNeeded().isPresent()) {
            step(new GroupEvent.TopicsChanged(broker.now(), broker.view()));
            sim.queue().after(TOPICS_CHECK_MILLIS, () -> broker.run(this::followTopics));
        }
    }

    /// Whether the records are in the log for all that the coordinator knows. What is lost is so with all that
    /// follows.
    private boolean append(List<List<GroupRecord>> parts) {
        return parts.stream().allMatch(this::appendPart);
    }

    private boolean appendPart(List<GroupRecord> records) {
        if (sim.strikes(GroupSimPlan.Fault.APPEND_LOST, 60)) {
            if (sim.switches().has(GroupBug.CHANGE_IN_TWO_BATCHES)) {
                broker.append(records.subList(0, records.size() / 2));
            }
            return sim.switches().has(GroupBug.GO_ON_AFTER_FAILED_APPEND);
        }
        broker.append(records);
        held.appended(new Offset(broker.log().size()));
        return !sim.strikes(GroupSimPlan.Fault.APPEND_UNKNOWN, 60);
    }

    private void answer(List<GroupResult.Answer> answers) {
        for (var answer : answers) {
            var call = calls.remove(answer.requestNumber());
            if (call != null) {
                call.answer(answer.reply(), epoch);
            }
        }
    }

    private void scheduleTick() {
        var due = machine.nextTickMillis();
        var number = ++ticks;
        if (due.isPresent()) {
            var wait = Math.max(1, due.getAsLong() - broker.now().monotonicMillis());
            sim.queue()
                    .after(
                            wait,
                            () -> broker.run(() -> {
                                if (!over && number == ticks) {
                                    step(new GroupEvent.Tick(broker.now()));
                                }
                            }));
        }
    }
}
