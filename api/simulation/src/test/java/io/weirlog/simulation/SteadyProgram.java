package io.weirlog.simulation;

import static io.weirlog.simulation.SteadyLoad.PLAIN;
import static io.weirlog.simulation.SteadyLoad.TRANSACTED;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.CoordinatorTopic;
import io.weirlog.simulation.SteadyLoad.Client;
import io.weirlog.simulation.SteadyLoad.Tally;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AssignedPartition;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A program with one client of each kind, which all use every partition through one relay. Its group and its queue
/// begin with their coordinators at the other end of the fault.
final class SteadyProgram {
    private final ClusterSim cluster;
    private final SteadyLoad load;
    private final SteadyRoute route;
    private final SimQueueCalls ids;
    private final SimNode coordinator;
    private final String name;
    private final int partitions;

    SteadyProgram(ClusterSim cluster, SteadyLoad load, SimNode relay, SimNode coordinator) {
        this.cluster = cluster;
        this.load = load;
        this.route = new SteadyRoute(cluster, relay);
        this.coordinator = coordinator;
        this.name = relay.toString();
        this.ids = new SimQueueCalls(cluster, cluster.world.random("program " + name));
        this.partitions = cluster.plan.nodes();
    }

    void start() {
        var writer = load.tally(Client.WRITER, name, "");
        IntStream.range(0, partitions).forEach(partition -> cluster.clients.spawn(() -> write(writer, partition)));
        var transactor = load.tally(Client.TRANSACTION, name, "");
        cluster.clients.spawn(() -> transact(transactor));
        cluster.clients.spawn(new Reader(load.tally(Client.READER, name, PLAIN), PLAIN, "")::read);
        cluster.clients.spawn(new Reader(load.tally(Client.TRANSACTION, name, TRANSACTED), TRANSACTED, "")::read);
        var group = coordinatedName("group", InternalTopics.OFFSETS);
        cluster.clients.spawn(new Reader(load.tally(Client.GROUP, name, PLAIN), PLAIN, group)::read);
        var worker = load.tally(Client.WORKER, name, PLAIN);
        cluster.clients.spawn(() -> work(worker, coordinatedName("queue", InternalTopics.QUEUES)));
    }

    private String coordinatedName(String kind, String internalTopic) {
        var image = MetadataImage.of(cluster.metadata.latest());
        var topic = image.topic(internalTopic).orElseThrow();
        return IntStream.range(0, 1_000)
                .mapToObj(number -> kind + "-" + name + "-" + number)
                .filter(id -> image.partition(CoordinatorTopic.partitionOf(id, topic))
                        .flatMap(partition -> partition.leader())
                        .filter(coordinator.id()::equals)
                        .isPresent())
                .findFirst()
                .orElseThrow();
    }

    private void write(Tally tally, int partition) {
        while (load.awaitTurn()) {
            var value = tally.send(PLAIN);
            var request = AppendRequest.newBuilder().setTopic(PLAIN).setPartition(partition);
            request.getRecordsBuilder().addRecordsBuilder().setValue(value);
            route.call(
                    ProducerServiceGrpc.getAppendMethod(),
                    request.build(),
                    answer -> answer.getResults(0).hasAppended());
            tally.handled(value);
        }
    }

    /// The request's id chooses the coordinator, so the transactions use all of them.
    private void transact(Tally tally) {
        while (load.awaitTurn()) {
            var request = WriteRequest.newBuilder().setRequestId(ids.newRequestId());
            var values = new ArrayList<ByteString>();
            for (var partition = 0; partition < partitions; partition++) {
                values.add(tally.send(TRANSACTED));
                request.addRecordsBuilder()
                        .setTopic(TRANSACTED)
                        .setPartition(partition)
                        .addRecordsBuilder()
                        .setValue(values.getLast());
            }
            route.call(TransactionServiceGrpc.getWriteMethod(), request.build(), _ -> true);
            values.forEach(tally::handled);
        }
    }

    private void work(Tally tally, String queue) {
        var creation = CreateQueueRequest.newBuilder().setQueue(queue).setRequestId(ids.newRequestId());
        creation.addTopicsBuilder().setTopic(PLAIN);
        route.call(QueueServiceGrpc.getCreateQueueMethod(), creation.build(), _ -> true);
        var take = TakeRequest.newBuilder().setQueue(queue).setMaxJobs(100);
        var finished = List.<ByteString>of();
        while (true) {
            take.setRequestId(ids.newRequestId()).setMaxWait(Durations.fromSeconds(finished.isEmpty() ? 5 : 0));
            var jobs = route.call(QueueServiceGrpc.getTakeMethod(), take.build(), _ -> true)
                    .getJobsList();
            finished.forEach(tally::handled);
            finished = jobs.stream().map(job -> job.getRecord().getValue()).toList();
            take.clearDone();
            jobs.forEach(job -> take.addDone(job.getReceipt()));
        }
    }

    /// Reads committed records in a stream, alone or as the only member of a group.
    private final class Reader {
        private final Tally tally;
        private final String topic;
        private final String group;
        private final long[] positions = new long[partitions];
        /// The partitions by the stream's numbers of assignments.
        private final Map<Integer, Integer> assigned = new HashMap<>();
        /// The batches of the stream. The index of one is the id of its commit.
        private final List<Batch> batches = new ArrayList<>();
        /// The records that the member has read and not committed, by their partitions and offsets.
        private final Map<Integer, List<ConsumedRecord>> uncommitted = new HashMap<>();

        private @Nullable SimStream<ConsumeRequest, ConsumeResponse> stream;
        private String memberId = "";

        Reader(Tally tally, String topic, String group) {
            this.tally = tally;
            this.topic = topic;
            this.group = group;
        }

        void read() {
            while (true) {
                assigned.clear();
                batches.clear();
                stream = route.open(ConsumerServiceGrpc.getConsumeMethod(), initial(), this::received);
                route.follow(stream);
            }
        }

        private ConsumeRequest initial() {
            var request = ConsumeRequest.newBuilder();
            var initial = request.getInitialBuilder().setIsolation(Isolation.ISOLATION_READ_COMMITTED);
            initial.getCreditBuilder().setRecords(1 << 20).setBytes(1 << 30);
            if (group.isEmpty()) {
                for (var partition = 0; partition < partitions; partition++) {
                    initial.getPartitionsBuilder()
                            .addPartitionsBuilder()
                            .setTopic(topic)
                            .setPartition(partition)
                            .getStartBuilder()
                            .setOffset(positions[partition]);
                }
            } else {
                initial.getGroupBuilder().setGroupId(group).addTopics(topic).setMemberId(memberId);
            }
            return request.build();
        }

        private void received(ConsumeResponse response) {
            var open = Objects.requireNonNull(stream);
            if (response.hasInitial()) {
                memberId = response.getInitial().getMemberId();
            }
            response.getAssigned().getPartitionsList().forEach(this::assigned);
            if (response.hasBatch()) {
                received(response.getBatch(), open);
            }
            var commit = response.getCommitted();
            if (response.hasProblem()
                    || response.hasRevoking()
                    || commit.hasProblem()
                    || commit.getProblemsCount() > 0) {
                cluster.world.say(() -> name + " opens its stream again: " + response);
                open.cancel();
            } else if (response.hasCommitted()) {
                var batch = batches.get(Math.toIntExact(commit.getCommitId()));
                committed(Objects.requireNonNull(assigned.get(batch.getAssignment())), batch.getNextOffset());
            }
        }

        /// The answer to a commit may have been lost with the last stream.
        private void assigned(AssignedPartition partition) {
            assigned.put(partition.getAssignment(), partition.getPartition());
            committed(partition.getPartition(), partition.getStartOffset());
        }

        private void received(Batch batch, SimStream<ConsumeRequest, ConsumeResponse> open) {
            int partition = Objects.requireNonNull(assigned.get(batch.getAssignment()));
            positions[partition] = batch.getNextOffset();
            uncommitted
                    .computeIfAbsent(partition, _ -> new ArrayList<>())
                    .addAll(batch.getRecords().getRecordsList());
            if (group.isEmpty()) {
                committed(partition, batch.getNextOffset());
                return;
            }
            var request = ConsumeRequest.newBuilder();
            request.getCommitBuilder()
                    .setCommitId(batches.size())
                    .addPositionsBuilder()
                    .setAssignment(batch.getAssignment())
                    .setNextOffset(batch.getNextOffset());
            batches.add(batch);
            open.send(request.build());
        }

        private void committed(int partition, long end) {
            var records = uncommitted.getOrDefault(partition, new ArrayList<>());
            records.stream()
                    .filter(record -> record.getOffset() < end)
                    .forEach(record -> tally.handled(record.getValue()));
            records.removeIf(record -> record.getOffset() < end);
        }
    }
}
