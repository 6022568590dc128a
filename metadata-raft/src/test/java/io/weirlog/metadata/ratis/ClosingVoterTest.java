package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Await;
import io.weirlog.metadata.QuorumConfigs;
import io.weirlog.metadata.quorum.MetadataQuorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Timeout(60)
@Tag("slow")
@Isolated("reads what the whole process logs")
class ClosingVoterTest {
    private static final UUID CLUSTER = new UUID(0, 12);

    @TempDir
    Path directory;

    /// A leader's heartbeats continue while a voter stops.
    @Test
    void logsNoErrorForMessagesThatArriveWhileItStops() throws Exception {
        var logged = new ListAppender<ILoggingEvent>();
        var ratis = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("org.apache.ratis.server");
        var quorum = MetadataQuorum.start(QuorumConfigs.single(directory, CLUSTER, new BrokerId(1)));
        var channel = NettyChannelBuilder.forAddress("localhost", quorum.raftPort())
                .usePlaintext()
                .build();
        try {
            quorum.awaitReady(Duration.ofSeconds(20));
            var answers = new Answers();
            var stream = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(answers);
            stream.onNext(staleHeartbeat());
            Await.await("the first answer", () -> answers.count.get() > 0);
            logged.start();
            ratis.addAppender(logged);

            var closed = CompletableFuture.runAsync(quorum::close, Thread::startVirtualThread);
            Await.await("the end of the stream", () -> {
                stream.onNext(staleHeartbeat());
                return answers.ended.get();
            });
            closed.get();
        } finally {
            ratis.detachAppender(logged);
            channel.shutdownNow();
            quorum.close();
        }

        var errors = logged.list.stream().filter(line -> line.getLevel().equals(Level.ERROR));
        assertEquals(List.of(), errors.map(ILoggingEvent::getFormattedMessage).toList());
    }

    private static AppendEntriesRequestProto staleHeartbeat() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("2"))
                        .setReplyId(ByteString.copyFromUtf8("1"))
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(CLUSTER))))
                .build();
    }

    private static final class Answers implements StreamObserver<AppendEntriesReplyProto> {
        final AtomicInteger count = new AtomicInteger();
        final AtomicBoolean ended = new AtomicBoolean();

        @Override
        public void onNext(AppendEntriesReplyProto answer) {
            count.incrementAndGet();
        }

        @Override
        public void onError(Throwable failure) {
            ended.set(true);
        }

        @Override
        public void onCompleted() {
            ended.set(true);
        }
    }
}
