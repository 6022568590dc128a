package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;
import static io.weirlog.simulation.MirrorRehearsalOracle.WORD;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.weirlog.server.SiteStates;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.Record;
import io.weirlog.v1.SettleRequest;
import io.weirlog.v1.TakeRequest;
import io.weirlog.v1.TransactionServiceGrpc;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// A rehearsal in the standby of a [MirrorSim], while the primary's programs and the faults go on.
record MirrorRehearsal(MirrorSim sim, MirrorCommands commands, MirrorSite standby) {
    /// @param isEnded false leaves the end to the failover that follows
    void play(boolean isEnded) {
        if (!standby.isStandby() || standby.checkpoint.isEmpty()) {
            sim.faults.calm();
            commands.awaitCheckpoint(standby);
            sim.faults.begin();
        }
        commands.insist(() -> commands.rehearse(standby));
        sim.faults.begin();
        for (int rounds = 1 + sim.random.nextInt(3); rounds > 0; rounds--) {
            work();
            sim.run.sleep(sim.random.nextLong(500_000));
        }
        if (isEnded) {
            commands.insist(() -> commands.demote(standby));
        }
    }

    private void work() {
        call(sim.primary(), ProducerServiceGrpc.getAppendMethod(), append(MirrorClients.PLAIN));
        // A broker that was cut off for the whole start of the rehearsal would still pass the record on.
        if (!sim.faults.mayReorder()) {
            var stray = standby.call(ProducerServiceGrpc.getAppendMethod(), append(MirrorClients.PLAIN));
            check(stray.isEmpty(), "Y13: the rehearsal in %s serves a client of production", standby);
        }
        for (var topic : standby.living().toList()) {
            call(standby, ProducerServiceGrpc.getAppendMethod(), append(topic.name));
        }
        var id = Uuids.bytes(new UUID(sim.random.nextLong(), sim.random.nextLong()));
        call(
                standby,
                TransactionServiceGrpc.getWriteMethod(),
                SomeRequests.writeRequest(id, MirrorClients.PLAIN, WORD));
        call(
                standby,
                GroupsServiceGrpc.getCommitOffsetsMethod(),
                SomeRequests.commitRequest(WORD, MirrorClients.PLAIN, 0));
        call(standby, AdminServiceGrpc.getCreateTopicMethod(), SomeRequests.topicRequest(sim.newName(WORD), 1));
        call(
                standby,
                AdminServiceGrpc.getAlterTopicMethod(),
                SomeRequests.configRequest(MirrorClients.PLAIN, "retention.ms", "1"));
        if (sim.has(MirrorTrait.MIRRORED_GROUP)) {
            var skip = SomeRequests.commitRequest(MirrorWorkers.GROUP, MirrorWorkers.INPUT, 1L << 30);
            call(standby, GroupsServiceGrpc.getCommitOffsetsMethod(), skip);
        }
        if (sim.has(MirrorTrait.MIRRORED_QUEUE)) {
            workJobs();
        }
    }

    /// Finishes jobs without results, which Y3 would notice afterwards.
    private void workJobs() {
        var put = SomeRequests.putRequest(MirrorWorkers.JOBS, WORD).toBuilder()
                .setDelay(MirrorWorkers.millis(sim.random.nextLong(100, 5_000)));
        call(standby, QueueServiceGrpc.getPutMethod(), put.build());
        var take = TakeRequest.newBuilder().setQueue(MirrorWorkers.QUEUE).setMaxJobs(20);
        call(standby, QueueServiceGrpc.getTakeMethod(), take.build()).ifPresent(taken -> {
            var settle = SettleRequest.newBuilder().setQueue(MirrorWorkers.QUEUE);
            taken.getJobsList().forEach(job -> settle.addDone(job.getReceipt()));
            call(standby, QueueServiceGrpc.getSettleMethod(), settle.build());
        });
    }

    private AppendRequest append(String topic) {
        var record = Record.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + sim.random.nextInt(4)))
                .setValue(ByteString.copyFromUtf8(WORD));
        return SomeRequests.appendRequest(topic, 0, SomeRequests.listOf(record));
    }

    /// Calls any node once, as a client that asks for a rehearsal.
    private <Q, R> Optional<R> call(MirrorSite site, MethodDescriptor<Q, R> method, Q request) {
        var headers = new Metadata();
        headers.put(SiteStates.REHEARSAL_HEADER, "true");
        var channel = ClientInterceptors.intercept(site.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
        try {
            var options = CallOptions.DEFAULT.withDeadlineAfter(500, TimeUnit.MILLISECONDS);
            var response = ClientCalls.blockingUnaryCall(channel, method, options, request);
            sim.world.count("mirror: rehearsed " + method.getBareMethodName());
            return Optional.of(response);
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }
}
