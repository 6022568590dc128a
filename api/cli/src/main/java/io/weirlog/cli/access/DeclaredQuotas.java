package io.weirlog.cli.access;

import com.google.common.collect.Sets;
import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Entry;
import io.weirlog.cli.declare.Section;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.client.AccessRequests;
import io.weirlog.client.AccessRule;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacityQuota;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.Quota;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.WeirlogClient;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.server.config.OfflineChecks;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterCapacityQuotaRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The quotas of a file, for prefixes of topics and for users. Their keys are the options of `quota set`.
public final class DeclaredQuotas implements Section {
    private static final String OWNER = "user";

    private final Map<String, Integer> partitions;
    private @Nullable State state;

    private record State(Map<QuotaSubject, Map<QuotaKey, Double>> rates, Map<CapacitySubject, CapacityQuota> capacity) {
        QuotaLimits limits(CapacitySubject whose, Optional<QuotaSubject> client) {
            return new QuotaLimits(
                    client.map(rates::get).orElse(Map.of()),
                    Optional.ofNullable(capacity.get(whose))
                            .map(CapacityQuota::limits)
                            .orElse(Map.of()),
                    Map.of());
        }
    }

    /// @param partitions those of each declared topic, once the files are read
    public DeclaredQuotas(Map<String, Integer> partitions) {
        this.partitions = partitions;
    }

    private synchronized State state(WeirlogClient client) {
        if (state == null) {
            var access = client.admin().access();
            state = new State(
                    access.listQuotas().stream().collect(Collectors.toMap(Quota::subject, Quota::limits)),
                    access.listCapacityQuotas().stream().collect(Collectors.toMap(CapacityQuota::subject, one -> one)));
        }
        return state;
    }

    @Override
    public Declared read(Entry entry) throws CommandFailed {
        var owner = entry.take(OWNER).flatMap(given -> given.attempt(Entry::text));
        owner.flatMap(OfflineChecks::user).ifPresent(entry.at(OWNER)::fault);
        var limits = entry.options(QuotaFlags::new, flags -> positive(flags.ofTopics()));
        var topics = QuotaSubjectOptions.topics(entry.name());
        // A limit on schemas alone may have the prefix of any subject.
        if (entry.take("schemas").isEmpty()) {
            OfflineChecks.topic(topics.prefix() + "-").ifPresent(entry::fault);
        }
        return comparison -> {
            var wanted = limits.orElseThrow();
            var client = comparison.client();
            var present = state(client).limits(topics, Optional.empty());
            requireRoom(entry.at("partitions"), topics.prefix(), wanted, comparison);
            comparison.add(
                    Step.QUOTAS,
                    differences(
                            options(present, owner(client, topics)),
                            options(wanted, owner.or(() -> owner(client, topics)))),
                    AccessServiceGrpc.getAlterCapacityQuotaMethod(),
                    limit(topics, present, wanted, owner));
        };
    }

    private Optional<String> owner(WeirlogClient client, CapacitySubject topics) {
        return Optional.ofNullable(state(client).capacity.get(topics)).flatMap(CapacityQuota::owner);
    }

    /// The cluster checks each topic alone, and against the quota that it has now.
    private void requireRoom(Entry entry, String prefix, QuotaLimits limits, Comparison comparison) {
        var counts = new HashMap<String, Integer>();
        comparison.target().topics().forEach((name, topic) -> counts.put(name, topic.partitions()));
        long before = sum(counts, prefix);
        partitions.forEach((name, count) -> counts.merge(name, count, Math::max));
        long after = sum(counts, prefix);
        if (after > before && after > limits.capacity().getOrDefault(CapacityKey.PARTITIONS, Long.MAX_VALUE)) {
            entry.fault("these topics would have " + after + " partitions");
        }
    }

    private static long sum(Map<String, Integer> counts, String prefix) {
        return counts.entrySet().stream()
                .filter(one -> one.getKey().startsWith(prefix) && !ReservedTopics.contains(one.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    static QuotaLimits positive(QuotaLimits limits) throws CommandFailed {
        if (Stream.concat(limits.rates().values().stream(), limits.capacity().values().stream())
                .anyMatch(limit -> !(limit.doubleValue() > 0 && Double.isFinite(limit.doubleValue())))) {
            throw new CommandFailed("a limit is a number above 0");
        }
        return limits;
    }

    /// @param user `*` for each user without a quota of their own
    void compareUser(String user, QuotaLimits wanted, Comparison comparison) {
        var client = comparison.client();
        var subject = subject(user);
        var connections = QuotaSubjectOptions.user(subject).orElseThrow();
        var present = state(client).limits(connections, Optional.of(subject));
        var lines = differences(present.options(), wanted.options()).stream()
                .map(line -> "quota " + line)
                .collect(Collectors.partitioningBy(line -> line.startsWith("quota connections ")));
        comparison.add(
                Step.QUOTAS,
                lines.getOrDefault(true, List.of()),
                AccessServiceGrpc.getAlterCapacityQuotaMethod(),
                limit(connections, present, wanted, Optional.empty()));
        var ended = Sets.difference(present.rates().keySet(), wanted.rates().keySet());
        comparison.add(
                Step.QUOTAS,
                lines.getOrDefault(false, List.of()),
                AccessServiceGrpc.getAlterQuotaMethod(),
                AccessRequests.alterQuota(subject, wanted.rates(), ended));
    }

    private static QuotaSubject subject(String user) {
        var part = user.equals(AccessRule.ANY) ? QuotaSubject.Part.DEFAULT : QuotaSubject.Part.named(user);
        return new QuotaSubject(Optional.of(part), Optional.empty());
    }

    private static AlterCapacityQuotaRequest limit(
            CapacitySubject whose, QuotaLimits present, QuotaLimits wanted, Optional<String> owner) {
        var ended =
                Sets.difference(present.capacity().keySet(), wanted.capacity().keySet());
        return AccessRequests.alterCapacityQuota(whose, wanted.capacity(), ended, owner);
    }

    private static List<String> differences(Map<String, Object> present, Map<String, Object> wanted) {
        var complete = new TreeMap<>(wanted);
        present.keySet().forEach(key -> complete.putIfAbsent(key, "none"));
        return Comparison.differences(present, complete);
    }

    /// A quota without limits does not exist, and so has no owner.
    private static Map<String, Object> options(QuotaLimits limits, Optional<String> owner) {
        var options = limits.options();
        owner.filter(_ -> !options.isEmpty()).ifPresent(name -> options.put(OWNER, name));
        return options;
    }

    @Override
    public Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) {
        var exported = new TreeMap<String, Map<String, Object>>();
        state(client).capacity.forEach((whose, quota) -> {
            if (whose instanceof CapacitySubject.Topics(var prefix)) {
                exported.put(prefix + "*", options(state(client).limits(whose, Optional.empty()), quota.owner()));
            }
        });
        return exported;
    }

    Map<String, Map<String, Object>> exportUsers(WeirlogClient client, Consumer<String> omitted) {
        var present = state(client);
        var users = new TreeMap<String, Map<String, Object>>();
        var limited = Stream.concat(
                present.capacity.keySet().stream(),
                present.rates.keySet().stream().flatMap(subject -> QuotaSubjectOptions.user(subject).stream()));
        limited.filter(whose -> !(whose instanceof CapacitySubject.Topics)).forEach(whose -> {
            var user = whose instanceof CapacitySubject.User(var name) ? name : AccessRule.ANY;
            users.put(user, present.limits(whose, Optional.of(subject(user))).options());
        });
        users.values().removeIf(Map::isEmpty);
        present.rates.keySet().stream()
                .filter(subject -> subject.clientId().isPresent())
                .forEach(subject -> omitted.accept("the quota of " + QuotaSubjectOptions.text(subject)));
        return users;
    }
}
