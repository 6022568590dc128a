package io.weirlog.server.group;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.config.LagDetail;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.history.LagRows;
import io.weirlog.server.history.RecentMetrics;
import io.weirlog.server.metrics.DynamicGauge;
import io.weirlog.v1.DescribeGroupRequest;
import io.weirlog.v1.DescribeGroupResponse;
import io.weirlog.v1.GroupOffset;
import io.weirlog.v1.GroupSummary;
import io.weirlog.v1.ListGroupsRequest;
import io.weirlog.v1.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes lag metrics for the groups that this broker coordinates. Groups are measured periodically, one at a time,
/// so a scrape never waits and shows the last result. A group keeps its rows until its next turn ([GroupTurns]). Only
/// the [#ROWS_MAX] rows with the longest lag are kept.
public final class GroupMeters implements AutoCloseable {
    static final int ROWS_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(GroupMeters.class);
    private static final long ANSWER_SECONDS_MAX = 10;

    private final CoordinatorCalls<GroupRequest, GroupReply> calls;
    private final GroupListing listing;
    private final GroupLags lags;
    private final Listener listener;
    private final Supplier<MetadataImage> images;
    private final LagDetail detail;
    private final RecentMetrics history;
    private final DynamicGauge records;
    private final DynamicGauge seconds;
    private final DynamicGauge members;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final ScheduledFuture<?> timer;
    private volatile boolean closed;

    // Only the running round uses these three.
    private final GroupTurns turns = new GroupTurns();
    private final Rows rows = new Rows();
    private LagRows byTopic = new LagRows();

    /// The last results of all groups. A row of unknown age has only a record count, since an age of 0 would mean no
    /// lag.
    static final class Rows {
        final Map<Tags, Double> records = new HashMap<>();
        final Map<Tags, Double> seconds = new HashMap<>();

        /// Adds a partition to a row, which sums the records and keeps the highest age.
        void add(Tags row, GroupOffset offset) {
            records.merge(row, (double) offset.getLagRecords(), Double::sum);
            if (offset.hasLagAge()) {
                var age = offset.getLagAge();
                seconds.merge(row, age.getSeconds() + age.getNanos() / 1e9, Math::max);
            }
        }

        /// Returns the longest lag of each group that has a row.
        Map<String, Double> secondsByGroup() {
            var longest = new HashMap<String, Double>();
            records.keySet().forEach(row -> longest.merge(group(row), seconds.getOrDefault(row, 0.0), Math::max));
            return longest;
        }

        void keepGroups(Set<String> groups) {
            records.keySet().removeIf(row -> !groups.contains(group(row)));
            seconds.keySet().retainAll(records.keySet());
        }

        private static String group(Tags row) {
            return row.stream()
                    .filter(tag -> tag.getKey().equals("group"))
                    .findFirst()
                    .orElseThrow()
                    .getValue();
        }

        /// Groups with members may have half of the rows, because the lag of abandoned groups grows for ever.
        void keepLongest(int rowsMax, Set<String> withMembers) {
            if (records.size() > rowsMax) {
                var ranked = records.keySet().stream()
                        .sorted(Comparator.comparingDouble((Tags row) -> seconds.getOrDefault(row, 0.0))
                                .reversed())
                        .toList();
                var reserved = ranked.stream()
                        .filter(row -> withMembers.contains(group(row)))
                        .limit(rowsMax / 2);
                var kept = Stream.concat(reserved, ranked.stream())
                        .distinct()
                        .limit(rowsMax)
                        .collect(Collectors.toSet());
                records.keySet().retainAll(kept);
                seconds.keySet().retainAll(kept);
            }
        }
    }

    /// Receives the measurements of each round, one at a time.
    public interface Listener {
        void measured(DescribeGroupResponse group, long nowMillis);

        void endRound();
    }

    /// The sources of the group metrics.
    public record Sources(
            CoordinatorCalls<GroupRequest, GroupReply> calls,
            GroupListing listing,
            GroupLags lags,
            Listener listener,
            Supplier<MetadataImage> images) {}

    /// @param executor runs the measurement rounds, which block
    public GroupMeters(
            Sources sources,
            MeterRegistry registry,
            RecentMetrics history,
            LagDetail detail,
            Duration interval,
            ScheduledExecutorService timers,
            Executor executor) {
        this.calls = sources.calls();
        this.listing = sources.listing();
        this.lags = sources.lags();
        this.listener = sources.listener();
        this.images = sources.images();
        this.detail = detail;
        this.history = history;
        this.records =
                new DynamicGauge("weirlog.group.lag.records", "Records that the group has not committed", registry);
        this.seconds = new DynamicGauge(
                "weirlog.group.lag.seconds", "Age of the oldest record that the group has not committed", registry);
        this.members = new DynamicGauge("weirlog.group.members", "Members of the group", registry);
        this.timer = Scheduler.every(interval, timers, "group-meters", () -> executor.execute(this::round));
    }

    private void round() {
        if (closed || !busy.compareAndSet(false, true)) {
            return;
        }
        try {
            look();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOG.debug("could not measure the lag of groups", e);
        } finally {
            busy.set(false);
        }
    }

    private void look() throws InterruptedException, ExecutionException, TimeoutException {
        var all = listed();
        var groups = turns.next(all, rows.secondsByGroup());
        var waiting = all.stream().map(GroupSummary::getGroupId).collect(Collectors.toCollection(HashSet::new));
        groups.forEach(group -> waiting.remove(group.getGroupId()));
        rows.keepGroups(waiting);
        byTopic = byTopic.of(waiting);
        var withMembers = all.stream()
                .filter(group -> group.getMembers() > 0)
                .map(GroupSummary::getGroupId)
                .collect(Collectors.toSet());
        var complete = waiting.isEmpty();
        for (var group : groups) {
            if (closed) {
                return;
            }
            try {
                var described = described(group);
                add(described);
                if (rows.records.size() > 2 * ROWS_MAX) {
                    rows.keepLongest(ROWS_MAX, withMembers);
                }
                listener.measured(described, lags.nowMillis());
                byTopic.add(described);
            } catch (ExecutionException | TimeoutException e) {
                // The group's coordinator has moved or is unavailable. Publish the other groups without it.
                LOG.debug("could not measure the lag of group {}", group.getGroupId(), e);
                complete = false;
            }
        }
        listener.endRound();
        rows.keepLongest(ROWS_MAX, withMembers);
        waiting.removeAll(rows.secondsByGroup().keySet());
        tell(all.stream().filter(group -> !waiting.contains(group.getGroupId())).toList());
        history.recordGroups(byTopic, complete);
    }

    private List<GroupSummary> listed() throws InterruptedException, ExecutionException, TimeoutException {
        var request = ListGroupsRequest.newBuilder().setPageSize(GroupConfig.LISTED_GROUPS_MAX);
        var groups = new ArrayList<GroupSummary>();
        do {
            var page = listing.here(request.build()).get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            groups.addAll(page.getGroupsList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return groups;
    }

    private DescribeGroupResponse described(GroupSummary group)
            throws InterruptedException, ExecutionException, TimeoutException {
        var request = DescribeGroupRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .setRouting(Routing.ROUTING_LEADER_ONLY)
                .build();
        return calls.callHere(GroupRpcs.DESCRIBE_GROUP, request)
                .thenCompose(described -> lags.added(GroupLags.withoutClosedTopics(described, images.get())))
                .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void add(DescribeGroupResponse group) {
        for (var offset : group.getOffsetsList()) {
            // The lag is unknown if the partition's leader was unreachable.
            if (offset.hasLagRecords()) {
                rows.add(tags(group.getGroupId(), offset), offset);
            }
        }
    }

    private Tags tags(String group, GroupOffset offset) {
        var tags = Tags.of("group", group);
        return switch (detail) {
            case OFF, GROUP -> tags;
            case TOPIC -> tags.and("topic", offset.getTopic());
            case PARTITION ->
                tags.and("topic", offset.getTopic(), "partition", Integer.toString(offset.getPartition()));
        };
    }

    private synchronized void tell(List<GroupSummary> groups) {
        if (closed) {
            return;
        }
        records.set(Map.copyOf(rows.records));
        seconds.set(Map.copyOf(rows.seconds));
        Map<Tags, Double> ofMembers = new HashMap<>();
        groups.forEach(group -> ofMembers.put(Tags.of("group", group.getGroupId()), (double) group.getMembers()));
        members.set(ofMembers);
    }

    @Override
    public synchronized void close() {
        closed = true;
        timer.cancel(false);
        for (var gauge : List.of(records, seconds, members)) {
            gauge.set(Map.of());
        }
    }
}
