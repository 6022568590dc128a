package io.weirlog.server.restore;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.FeatureGate;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Positions;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.delay.DelayedCensus;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.Contact;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.trash.Holdings;
import io.weirlog.server.trash.TrashHolders;
import io.weirlog.server.trash.TrashedTopic;
import io.weirlog.server.trash.UnendedTransactions;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.EmptyTrashResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.ListTrashResponse;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashServiceGrpc;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/// Implements `weirlog.v1.TrashService`.
public final class TrashApi {
    private static final int RESTORES_MAX = 2;
    /// A command with this many topics and offsets, and one more topic, stays below a megabyte.
    private static final int ERASED_ITEMS_MAX = 20_000;

    /// How long a listing looks for transactions without a known outcome. The brokers remember what they have found.
    private static final long TRANSACTIONS_SECONDS_MAX = 3;

    private static final Duration CONFIRM_MAX = Duration.ofSeconds(10);
    private static final Duration CONFIRM_INTERVAL = Duration.ofMillis(200);

    private final Parts parts;
    private final BlockingWork work;

    /// @param services a channel to this broker that bypasses authorization and quotas
    /// @param census blocks, and is empty if a leader of `__delayed` has not counted its jobs
    public record Parts(
            TopicLookup topics,
            MetadataClient metadata,
            TopicOpenings openings,
            Channel services,
            TrashHolders holders,
            Function<MetadataImage, Optional<DelayedCensus>> census) {
        MetadataImage image() {
            return topics.image();
        }

        /// Blocks until this broker has caught up with the controllers, if they answer.
        MetadataImage newestImage() {
            topics.newest().join();
            return image();
        }

        /// Asks the brokers about the topics that an id or a name selects, or about all.
        Survey survey(MetadataImage image, String selector, Predicate<String> mayKnow) {
            var found = TrashedTopic.candidates(image, selector).stream()
                    .filter(topic -> mayKnow.test(topic.name()))
                    .toList();
            var only = found.size() == 1 ? Optional.of(found.getFirst().id()) : Optional.<TopicId>empty();
            var holdings = holders.list(image, only);
            return new Survey(
                    holdings,
                    only,
                    found.stream()
                            .map(topic -> TrashedTopic.of(image, topic, holdings))
                            .toList());
        }
    }

    /// @param only the topic about which the brokers were asked, if they were not asked about all
    record Survey(Holdings holdings, Optional<TopicId> only, List<TrashedTopic> topics) {
        List<TrashedTopic> entries() {
            return topics.stream().filter(TrashedTopic::isEntry).toList();
        }

        List<TrashEntry> describe(CallRights rights, TrashHolders holders) {
            var deadline = Deadline.after(TRANSACTIONS_SECONDS_MAX, TimeUnit.SECONDS);
            return entries().stream()
                    .map(entry -> {
                        var shown = entry.describe(
                                rights.seesTopicConfigs(entry.topic().name()));
                        return UnendedTransactions.areOmitted(entry, holders, deadline)
                                ? shown.toBuilder().setComplete(false).build()
                                : shown;
                    })
                    .toList();
        }
    }

    /// @param executor runs blocking tasks
    public TrashApi(Parts parts, Executor executor) {
        this.parts = parts;
        this.work = new BlockingWork(executor, RESTORES_MAX);
    }

    public ServerServiceDefinition definition() {
        return new ServiceBuilder(TrashServiceGrpc.getServiceDescriptor())
                .async(TrashServiceGrpc.getListTrashMethod(), this::list)
                .add(TrashServiceGrpc.getRestoreTrashMethod(), ServerCalls.asyncServerStreamingCall(this::restore))
                .async(TrashServiceGrpc.getEmptyTrashMethod(), this::empty)
                .build();
    }

    private CompletableFuture<ListTrashResponse> list(ListTrashRequest request) {
        var rights = CallRights.current();
        return work.later(() -> {
            var image = parts.newestImage();
            var response = ListTrashResponse.newBuilder()
                    .setFeatureLevel(image.featureLevel())
                    .setKeep(ProtoTimes.duration(image.trash().keepMillis()));
            if (image.trash().isOn()) {
                var survey = parts.survey(image, request.getTopic(), rights::seesTopic);
                response.addAllEntries(survey.describe(rights, parts.holders()))
                        .addAllAbsentBrokers(survey.holdings().absent().stream()
                                .map(BrokerId::value)
                                .toList());
            }
            return response.build();
        });
    }

    private void restore(RestoreTrashRequest request, StreamObserver<RestoreResponse> responses) {
        var caller = new TrashRestore.Caller(CallRights.current(), RequestOrigin.current(), responses::onNext);
        var calls = calls();
        work.stream(responses, () -> {
            if (request.getTopic().isEmpty()) {
                throw ProblemException.invalid("`topic` is empty: give a topic's name or id");
            }
            var image = imageWithTrash();
            var entries = parts.survey(image, request.getTopic(), _ -> true);
            var source = TrashedTopic.choose(entries.entries())
                    .filter(_ -> image.trash().isOn())
                    .orElseThrow(() -> notFound(image, request.getTopic(), entries.holdings()));
            new TrashRestore(parts, calls, caller, request, source)
                    .run(entries.entries().size() - 1);
        });
    }

    private ProblemException notFound(MetadataImage image, String topic, Holdings holdings) {
        var name = ServerProblems.shortened(topic);
        var why = !image.trash().isOn()
                ? ": it is switched off (trash.keep.ms)"
                : holdings.absent().isEmpty()
                        ? ""
                        : ", but brokers " + holdings.absent() + " did not answer"
                                + Contact.suffix(parts.holders().fanOut().contacts(image, holdings.absent()));
        return new ProblemException(Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "the trash has nothing of topic '" + name + "'" + why,
                Map.of("topic", name)));
    }

    private ClusterCalls calls() {
        return new ClusterCalls(parts.services(), parts.metadata(), Context.current()::isCancelled);
    }

    private MetadataImage imageWithTrash() {
        var image = parts.newestImage();
        FeatureGate.refusal(image.featureLevel(), Feature.TRASH).ifPresent(ClusterCalls::requireAccepted);
        return image;
    }

    private CompletableFuture<EmptyTrashResponse> empty(EmptyTrashRequest request) {
        if (request.getTopic().isEmpty() && !request.getAll()) {
            throw ProblemException.invalid("give a topic's name or id as `topic`, or set `all`");
        }
        var rights = CallRights.current();
        var calls = calls();
        long waitNanos = Optional.ofNullable(Context.current().getDeadline())
                .map(deadline -> Math.min(CONFIRM_MAX.toNanos(), deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2))
                .orElse(CONFIRM_MAX.toNanos());
        long endNanos = System.nanoTime() + waitNanos;
        return work.later(() -> {
            var image = imageWithTrash();
            var survey = parts.survey(image, request.getTopic(), name -> rights.may(Operation.DELETE, name));
            var response = EmptyTrashResponse.newBuilder().addAllEntries(survey.describe(rights, parts.holders()));
            if (!request.getValidateOnly()) {
                erase(calls, survey, image.index());
                confirm(calls, survey, endNanos, response);
            }
            return response.setMetadataIndex(parts.image().index()).build();
        });
    }

    /// A live topic is erased up to its log starts, because a broker that is away may hold more than the others.
    private void erase(ClusterCalls calls, Survey survey, long seenIndex) {
        boolean someAreAbsent = !survey.holdings().absent().isEmpty();
        var erasures = new ArrayList<TrashRequest.Erasure>();
        var leaderless = new ArrayList<String>();
        int items = 0;
        for (var one : survey.topics()) {
            var topic = one.topic();
            if (one.isEntry()
                    || someAreAbsent
                    || one.image().trash().entry(topic.id()).isPresent()) {
                var starts = one.isDeleted() ? Map.<Integer, Long>of() : logStarts(calls, topic);
                if (!one.isDeleted() && starts.size() < topic.partitions().size()) {
                    leaderless.add(topic.name());
                }
                erasures.add(new TrashRequest.Erasure(topic.id(), starts));
                items += 1 + starts.size();
            }
            if (items >= ERASED_ITEMS_MAX) {
                propose(calls, erasures, seenIndex);
                items = 0;
            }
        }
        propose(calls, erasures, seenIndex);
        if (!leaderless.isEmpty()) {
            throw RestoreProblems.refused("all else is erased, but these topics have partitions whose leader did not"
                    + " answer: " + BackupFolder.some(leaderless) + ". Empty the trash again once those have a leader");
        }
    }

    private static void propose(ClusterCalls calls, List<TrashRequest.Erasure> erasures, long seenIndex) {
        if (!erasures.isEmpty()) {
            calls.propose(
                    new MetadataCommand.AlterTrash(Uuids.newRequestId(), new TrashRequest.Erase(erasures, seenIndex)));
            erasures.clear();
        }
    }

    /// Returns the log start of each partition whose leader answers.
    static Map<Integer, Long> logStarts(ClusterCalls calls, TopicImage topic) {
        var request = ListOffsetsRequest.newBuilder();
        topic.partitions()
                .forEach(one -> request.addPartitions(
                        Positions.query(topic.name(), Uuids.bytes(topic.id()), one.partition(), Positions.EARLIEST)));
        var starts = new TreeMap<Integer, Long>();
        calls.call(ConsumerServiceGrpc.getListOffsetsMethod(), request.build()).getOffsetsList().stream()
                .filter(one -> !one.hasProblem())
                .forEach(one -> starts.put(one.getPartition(), one.getOffset()));
        return starts;
    }

    private void confirm(ClusterCalls calls, Survey survey, long endNanos, EmptyTrashResponse.Builder response) {
        var image = parts.image();
        var holdings = parts.holders().list(image, survey.only());
        while (holdings.erased().size() + holdings.absent().size()
                        < image.brokers().size()
                && endNanos - System.nanoTime() > 0) {
            calls.checkCancelled();
            LockSupport.parkNanos(CONFIRM_INTERVAL.toNanos());
            holdings = parts.holders().list(image, survey.only());
        }
        for (BrokerImage broker : image.brokers()) {
            if (holdings.erased().contains(broker.id())) {
                response.addConfirmedBrokers(broker.id().value());
            } else {
                response.addPendingBrokers(broker.id().value());
            }
        }
    }
}
