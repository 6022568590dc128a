package io.weirlog.coordinator.group;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Knows what members of a simulated classic group are told, and what their leaders have assigned.
final class ClassicOracle {
    /// What the members share, numbered from 0.
    private static final int SLOTS = 4;

    private final GroupSim sim;
    /// By generation.
    private final Map<Integer, String> protocols = new HashMap<>();
    /// By generation and the member's name.
    private Map<Integer, Map<String, OpaqueBytes>> assignments = new HashMap<>();

    ClassicOracle(GroupSim sim) {
        this.sim = sim;
    }

    @FormatMethod
    private static void require(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new GroupOracle.Violation(message.formatted(arguments));
        }
    }

    /// Nothing is left of the group: its generations begin anew.
    void removed(GroupId group) {
        if (group.equals(GroupSim.GROUP)) {
            protocols.clear();
            assignments = new HashMap<>();
        }
    }

    private static String name(MemberId member, Optional<InstanceId> instance) {
        return instance.map(InstanceId::value).orElse(member.value());
    }

    /// The members of a generation have one protocol, which each of them knows.
    void joined(ClassicReply.Joined joined, List<ClassicMetadata.Protocol> known) {
        sim.count("generations joined");
        var protocol = protocols.computeIfAbsent(joined.generation(), _ -> joined.protocol());
        require(protocol.equals(joined.protocol()), "%s, where others have %s", joined, protocol);
        require(known.stream().anyMatch(one -> one.name().equals(protocol)), "%s, which knows %s", joined, known);
    }

    /// What the leader of a generation assigns: a function of its members.
    Map<MemberId, OpaqueBytes> assign(ClassicReply.Joined joined) {
        var members = joined.members().stream()
                .sorted(Comparator.comparing(member -> name(member.member(), member.instance())))
                .toList();
        Map<MemberId, OpaqueBytes> own = new HashMap<>();
        Map<String, OpaqueBytes> byName = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            var slots = new byte[(SLOTS - i + members.size() - 1) / members.size()];
            for (int slot = 0; slot < slots.length; slot++) {
                slots[slot] = (byte) (i + slot * members.size());
            }
            var member = members.get(i);
            own.put(member.member(), OpaqueBytes.of(slots));
            byName.put(name(member.member(), member.instance()), OpaqueBytes.of(slots));
        }
        var before = assignments.put(joined.generation(), byName);
        require(before == null || before.equals(byName), "generation %s has two assignments", joined.generation());
        return own;
    }

    /// Returns the check that a member gets what the leader of its generation meant for it. A paused member may read
    /// that after its group was removed.
    Consumer<OpaqueBytes> syncing(ClassicRequest.Ref member) {
        var ofThisGroup = assignments;
        return assignment -> {
            sim.count("assignments told");
            var meant = ofThisGroup.getOrDefault(member.generation(), Map.of());
            require(
                    Objects.equals(assignment, meant.get(name(member.member(), member.instance()))),
                    "%s is assigned %s of %s",
                    member,
                    assignment,
                    meant);
        };
    }

    /// Everybody is in one generation, and has its part of everything. Returns the generation; 0 if nobody is there.
    int atRest(List<SimClassicMember> members) {
        var lives = members.stream().flatMap(member -> member.life().stream()).toList();
        var generations = new TreeSet<Integer>();
        var slots = new ArrayList<Byte>();
        for (var life : lives) {
            require(life.assignment().isPresent(), "G4: %s has no assignment", life);
            generations.add(life.generation());
            for (var slot : life.assignment().orElse(OpaqueBytes.EMPTY).toArray()) {
                slots.add(slot);
            }
        }
        if (lives.isEmpty()) {
            require(!sim.oracle().hasMembers(GroupSim.GROUP), "G4: a group that everybody has left has members");
            return 0;
        }
        sim.count("groups at rest with members");
        Collections.sort(slots);
        require(generations.size() == 1, "G4: members are in generations %s", generations);
        require(slots.equals(List.of((byte) 0, (byte) 1, (byte) 2, (byte) 3)), "G4: members have %s", slots);
        return generations.first();
    }
}
