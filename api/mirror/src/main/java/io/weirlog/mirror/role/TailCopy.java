package io.weirlog.mirror.role;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogException;
import io.weirlog.log.ContiguousBatches;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.copy.RecordCursor;
import io.weirlog.mirror.copy.RemotePartition;
import io.weirlog.mirror.core.Forks;
import io.weirlog.mirror.site.Catalog;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteRecordsPartition;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeletedRecords;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListRolesRequest;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.RecordForm;
import io.weirlog.v1.RoleSummary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Copies the committed records of a [Tail] into a topic of the primary, at their offsets. It blocks. A repetition goes
/// on where that topic ends.
///
/// @param name of that topic
record TailCopy(Site former, Site primary, MirrorState primaryState, Tail tail, String name) {
    private static final int PAGE_BYTES = 1 << 20;
    private static final long WAIT_MILLIS = 1_000;

    /// Each may have 8 MiB in flight.
    private static final int PARTITIONS_AT_ONCE = 4;

    private static final Set<AclOperation> READING =
            Set.of(AclOperation.ACL_OPERATION_READ, AclOperation.ACL_OPERATION_ALL);

    void run() {
        copyDenials();
        create();
        var catalog = new Catalog(primary, name::equals);
        var saved = Optional.ofNullable(catalog.topics().get(name))
                .orElseThrow(() -> unavailable("topic '" + name + "' is missing"));
        var ends = Optional.ofNullable(catalog.extents(List.of(saved)).get(name))
                .orElseThrow(() -> unavailable("a partition of topic '" + name + "' has no leader that answers"))
                .ends();
        if (ends.size() != tail.own().partitions()
                || tail.ranges().stream().anyMatch(range -> ends.get(range.partition()) > range.end())) {
            throw RestoreProblems.refused("the primary has another topic with the name '" + name + "'");
        }
        var starts =
                Site.concurrently(tail.ranges(), PARTITIONS_AT_ONCE, range -> copy(range, ends.get(range.partition())));
        if (saved.isClosed()) {
            // Each partition begins with offsets that have no record, and would count as a lag.
            for (var start : starts.stream().flatMap(Optional::stream).toList()) {
                primary.call(
                        AdminServiceGrpc.getDeleteRecordsMethod(),
                        DeleteRecordsRequest.newBuilder().addPartitions(start).build(),
                        response -> response.getResultsList().stream().map(DeletedRecords::getProblem));
            }
            primary.call(
                    AdminServiceGrpc.getAlterTopicMethod(),
                    AlterTopicRequest.newBuilder()
                            .setName(name)
                            .addDeleteConfigs(TopicConfigs.IMPORTING)
                            .build());
        }
    }

    /// Nobody may get the topic's records under another name. The primary may lack the newest rules of the former one.
    private void copyDenials() {
        var topic = tail.own().name();
        var roles = primary.pages(AccessServiceGrpc.getListRolesMethod(), ListRolesRequest.getDefaultInstance())
                .flatMap(page -> page.getRolesList().stream())
                .map(RoleSummary::getName)
                .collect(Collectors.toSet());
        var denials = Stream.concat(
                        Stream.concat(topicRules(primary), topicRules(former))
                                .filter(rule -> rule.getDeny() && names(rule, topic)),
                        topicRules(primary)
                                .filter(rule -> readsByChance(rule) && !names(rule, topic))
                                .map(rule -> rule.toBuilder()
                                        .setOperation(AclOperation.ACL_OPERATION_READ)
                                        .build()))
                .filter(rule -> rule.getRole().isEmpty() || roles.contains(rule.getRole()))
                .map(rule -> rule.toBuilder()
                        .setResource(name)
                        .setPrefix(false)
                        .setDeny(true)
                        .build())
                .distinct()
                .toList();
        if (!denials.isEmpty()) {
            primary.call(
                    AccessServiceGrpc.getAlterRulesMethod(),
                    AlterRulesRequest.newBuilder().addAllAdd(denials).build());
        }
    }

    private static Stream<AclRule> topicRules(Site site) {
        return site.pages(AccessServiceGrpc.getListRulesMethod(), ListRulesRequest.getDefaultInstance())
                .flatMap(page -> page.getRulesList().stream())
                .filter(rule -> rule.getResourceType() == AclResourceType.ACL_RESOURCE_TYPE_TOPIC);
    }

    private static boolean names(AclRule rule, String topic) {
        return rule.getPrefix() ? topic.startsWith(rule.getResource()) : topic.equals(rule.getResource());
    }

    /// A prefix such as `t` was not meant for the saved tails.
    private boolean readsByChance(AclRule rule) {
        return !rule.getDeny()
                && READING.contains(rule.getOperation())
                && names(rule, name)
                && !rule.getResource().startsWith(Tail.SAVED_PREFIX);
    }

    /// The records stay until a person deletes them.
    private void create() {
        var own = tail.own();
        var request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(own.partitions())
                .setLenientConfigs(true)
                .putConfigs(TopicConfigs.IMPORTING, "true")
                .putConfigs(TopicConfigs.CLEANUP_POLICY, "delete")
                .putConfigs(TopicConfigs.RETENTION_MS, "-1")
                .putConfigs(TopicConfigs.RETENTION_BYTES, "-1");
        Stream.of(TopicConfigs.MAX_MESSAGE_BYTES, TopicConfigs.OFFSET_GAPS)
                .filter(own.overridden()::contains)
                .forEach(key -> request.putConfigs(key, own.config(key)));
        if (own.config(TopicConfigs.REMOTE_STORAGE_ENABLE).equals("false")) {
            request.putConfigs(TopicConfigs.REMOTE_STORAGE_ENABLE, "false");
        }
        var _ = primary.find(
                AdminServiceGrpc.getCreateTopicMethod(),
                request.build(),
                Set.of(ErrorReason.ERROR_REASON_TOPIC_EXISTS));
    }

    /// Returns the deletion that lets the partition begin at the range, unless it has stayed empty.
    private Optional<DeleteRecordsPartition> copy(Tail.Range range, long savedEnd) {
        long from = Math.max(range.from(), savedEnd);
        try (var sink = primary.client().importTo(new PartitionRef(name, range.partition()), savedEnd);
                var survivors = survivors(range.partition(), from)) {
            var batches = new ContiguousBatches(savedEnd, sink::append);
            var survivor = survivors.next();
            while (from < range.end()) {
                var page = fetch(range.partition(), from);
                var aborted = AbortedBatches.of(page.getAbortedTransactionsList());
                var read = new CheckedBatches(
                        ByteBuffer.wrap(page.getBatches().toByteArray()), from, page.getNextOffset());
                while (read.hasNext()) {
                    var batch = read.next();
                    while (survivor.isPresent() && survivor.get().offset() < batch.baseOffset()) {
                        survivor = survivors.next();
                    }
                    boolean isLost = survivor.isEmpty() || survivor.get().offset() >= batch.nextOffset();
                    if (isLost && !batch.isControl() && !aborted.has(batch)) {
                        batches.add(batch, from);
                    }
                }
                from = page.getNextOffset();
            }
            batches.finish(batches.end());
            sink.flush();
            return Optional.of(DeleteRecordsPartition.newBuilder()
                            .setTopic(name)
                            .setPartition(range.partition())
                            .setOffset(range.from())
                            .build())
                    .filter(_ -> batches.end() > range.from());
        } catch (IOException | MalformedBatchException | WeirlogException e) {
            throw RestoreProblems.refused(
                    "cannot save " + range + " of topic '" + tail.own().name() + "': " + e.getMessage());
        }
    }

    /// Reads the records that the primary has kept between the fork and its gap, beside the transactions that its
    /// promotion has aborted there.
    private RecordCursor survivors(int partition, long from) {
        var topic = tail.own().name();
        long end = primaryState
                .get(Kind.GAP, topic)
                .filter(gap -> tail.successor().map(TopicView::id).equals(Optional.of(gap.getTopicId()))
                        && tail.fork().getTopicId().equals(gap.getTopicId()))
                .map(gap -> Forks.offset(gap, partition))
                .orElse(0L);
        return RemotePartition.records(primary.client(), new PartitionRef(topic, partition), from, end);
    }

    private FetchedPartition fetch(int partition, long from) {
        var request = FetchRequest.newBuilder()
                .setForm(RecordForm.RECORD_FORM_BATCHES)
                .setIsolation(Isolation.ISOLATION_READ_COMMITTED)
                .setMaxBytes(PAGE_BYTES)
                .setMinBytes(1)
                .setMaxWait(ProtoTimes.duration(WAIT_MILLIS));
        request.addPartitionsBuilder()
                .setTopic(tail.own().name())
                .setTopicId(tail.own().id())
                .setPartition(partition)
                .setOffset(from);
        var stalled = unavailable(tail.own().name() + "-" + partition + " cannot be read from offset " + from)
                .problem();
        return former.call(
                        ConsumerServiceGrpc.getFetchMethod(),
                        request.build(),
                        response -> response.getPartitionsList().stream()
                                .filter(page -> page.hasProblem() || page.getNextOffset() <= from)
                                .map(page -> page.hasProblem() ? page.getProblem() : stalled))
                .getPartitions(0);
    }

    private static ProblemException unavailable(String message) {
        return new ProblemException(ServerProblems.unavailable(ErrorReason.ERROR_REASON_TIMED_OUT, message));
    }
}
