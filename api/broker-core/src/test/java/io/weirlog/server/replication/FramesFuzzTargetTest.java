package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.Crc;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.fixture.FuzzTarget;
import io.weirlog.fixture.KeptFiles;
import io.weirlog.internal.v1.FollowBatches;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.log.ProducerSnapshot;
import io.weirlog.log.ProducerTable;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.ToFollower;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.wire.BufferSource;
import io.weirlog.wire.Framed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// An input is a message of a leader or a follower, or a connection's bytes with their frames. Each message goes to
/// both ends of a replication stream, and its memory must be free afterwards.
class FramesFuzzTargetTest extends FuzzTarget {
    private static final int MESSAGE = 0;

    /// Each other choice is the number of bytes that arrive at a time.
    private static final int CHOICES = 16;

    private static final int FRAME_BYTES_MAX = 1 << 20;
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);
    private static final StreamSession SESSION = new StreamSession(3);
    private static final LeaderEpoch EPOCH = new LeaderEpoch(4);
    private static final Offset END = new Offset(20);

    @Override
    protected List<byte[]> seeds() throws Exception {
        var seeds = new ArrayList<byte[]>();
        var connection = Unpooled.buffer();
        for (var message :
                Stream.concat(requests().stream(), responses().stream()).toList()) {
            var bytes = message.toByteArray();
            seeds.add(choosing(MESSAGE, bytes));
            connection.writeInt(1 + bytes.length).writeByte(0).writeBytes(bytes);
        }
        seeds.add(choosing(CHOICES - 1, ByteBufUtil.getBytes(connection)));
        return seeds;
    }

    private static List<FollowRequest> requests() {
        return new FollowRequests(aliases())
                .encode(List.of(
                        new ToLeader.Credit(100, 200),
                        new ToLeader.Say(
                                ID,
                                new FollowerMessage.Open(
                                        SESSION, EPOCH, new BrokerEpoch(5), Optional.of(EPOCH), END, END)),
                        new ToLeader.Say(ID, new FollowerMessage.Ack(SESSION, END)),
                        new ToLeader.Say(ID, new FollowerMessage.StillFollows(SESSION, 6)),
                        new ToLeader.Say(ID, new FollowerMessage.Close(SESSION))));
    }

    private static List<FollowResponse> responses() throws IOException {
        var snapshot =
                ByteBuffer.wrap(KeptFiles.matching(".*/fast-0/.*\\.snapshot").getFirst());
        var producer = ProducerSnapshot.decode(snapshot)
                .orElseThrow()
                .getFirst()
                .withEarlier(List.of(new ProducerTable.Appended(1, 3, 2, 4, 98)));
        var progress = new LeaderMessage.Progress(END, END);
        var messages = Stream.of(
                        new LeaderMessage.Accepted(SESSION, progress, END, Optional.of(List.of(producer))),
                        new LeaderMessage.Diverged(SESSION, EPOCH, END),
                        new LeaderMessage.StartOver(SESSION, END),
                        new LeaderMessage.Moved(SESSION, progress),
                        new LeaderMessage.Probe(SESSION, 6),
                        new LeaderMessage.Refused(SESSION, LeaderMessage.Reason.NOT_LEADER, "no"))
                .<ToFollower>map(message -> new ToFollower.Say(ID, message))
                .toList();
        var responses = new ArrayList<FollowResponse>();
        new FollowResponses(aliases()).encode(messages).forEach(framed -> responses.add(framed.message()));
        var batches =
                ByteString.copyFrom(KeptFiles.matching(".*/latest-0/.*\\.log").getFirst());
        responses.add(FollowResponse.newBuilder()
                .setBatches(FollowBatches.newBuilder().setBatches(batches))
                .build());
        return responses;
    }

    private static Aliases aliases() {
        var aliases = new Aliases();
        aliases.draw(ID);
        return aliases;
    }

    @Override
    protected boolean accepts(byte[] input) {
        int choice = choice(input, CHOICES);
        var messages = choice == MESSAGE ? List.of(content(input)) : split(content(input), choice);
        var aliases = aliases();
        boolean accepted = !messages.isEmpty();
        for (var message : messages) {
            boolean isRequest = isRequest(message, aliases);
            accepted &= isResponse(message, aliases) || isRequest;
        }
        return accepted;
    }

    private static List<byte[]> split(byte[] bytes, int pieceBytes) {
        var channel = new EmbeddedChannel(new FrameDecoder(() -> FRAME_BYTES_MAX));
        var messages = new ArrayList<byte[]>();
        try {
            for (int at = 0; at < bytes.length; at += pieceBytes) {
                channel.writeInbound(Unpooled.wrappedBuffer(bytes, at, Math.min(pieceBytes, bytes.length - at)));
            }
            for (var frame : channel.inboundMessages()) {
                messages.add(content(ByteBufUtil.getBytes((ByteBuf) frame)));
            }
            return messages;
        } catch (TooLongFrameException refused) {
            return List.of();
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private static boolean isRequest(byte[] message, Aliases aliases) {
        try {
            new FollowRequests(aliases).decode(FollowRequest.parseFrom(message));
            return true;
        } catch (IOException | FollowRequests.Malformed refused) {
            return false;
        }
    }

    private static boolean isResponse(byte[] message, Aliases aliases) {
        var releases = new AtomicInteger();
        boolean accepted =
                deliver(new BufferSource.Lease(ByteBuffer.wrap(message), releases::incrementAndGet), aliases);
        assertEquals(1, releases.get(), "releases of the message's memory");
        return accepted;
    }

    private static boolean deliver(BufferSource.Lease memory, Aliases aliases) {
        Framed<FollowResponse> framed;
        try {
            framed = FollowMethod.RESPONSES.decode(memory);
        } catch (IOException refused) {
            return false;
        }
        try {
            new FollowResponses(aliases)
                    .decode(new Framed<>(withChecksums(framed.message()), framed.payloads()))
                    .forEach(one -> one.release().run());
            return true;
        } catch (FollowRequests.Malformed refused) {
            framed.close();
            return false;
        }
    }

    private static FollowResponse withChecksums(FollowResponse response) {
        if (!response.hasAccepted()) {
            return response;
        }
        var accepted = response.getAccepted().toBuilder();
        accepted.setProducers(withChecksum(ByteString.EMPTY, accepted.getProducers()));
        accepted.setEarlierBatches(withChecksum(accepted.getProducers(), accepted.getEarlierBatches()));
        return response.toBuilder().setAccepted(accepted).build();
    }

    /// A snapshot of producers and their earlier batches both begin with a version and a checksum.
    private static ByteString withChecksum(ByteString alsoCovered, ByteString bytes) {
        int headerBytes = Short.BYTES + Integer.BYTES;
        if (bytes.size() < headerBytes) {
            return bytes;
        }
        int crc = Crc.of(alsoCovered.concat(bytes.substring(headerBytes)).asReadOnlyByteBuffer());
        return ByteString.copyFrom(ByteBuffer.wrap(bytes.toByteArray()).putInt(Short.BYTES, crc));
    }
}
