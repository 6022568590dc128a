package io.weirlog.server.replication;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FollowAck;
import io.weirlog.internal.v1.FollowAcks;
import io.weirlog.internal.v1.FollowClose;
import io.weirlog.internal.v1.FollowCredit;
import io.weirlog.internal.v1.FollowOpen;
import io.weirlog.internal.v1.FollowProof;
import io.weirlog.internal.v1.FollowProofs;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.server.Uuids;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes and decodes a follower's messages as protobuf. Each end of a stream has its own instance and aliases.
final class FollowRequests {
    /// The maximum number of acknowledgements and proofs in one message, so that its size stays bounded however many
    /// partitions there are.
    private static final int TOGETHER_MAX = 10_000;

    private final Aliases aliases;

    FollowRequests(Aliases aliases) {
        this.aliases = aliases;
    }

    /// A received message violates the protocol.
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1;

        Malformed(String message) {
            super(message);
        }
    }

    /// Encodes the messages, batching consecutive acknowledgements and proofs. Drops messages for partitions that were
    /// never opened on this stream: they belong to an earlier stream.
    List<FollowRequest> encode(List<ToLeader> messages) {
        var encoded = new ArrayList<FollowRequest>();
        var acks = new ArrayList<FollowAck>();
        var proofs = new ArrayList<FollowProof>();
        for (var message : messages) {
            if (acks.size() + proofs.size() >= TOGETHER_MAX) {
                flush(acks, proofs, encoded);
            }
            switch (message) {
                case ToLeader.Credit(var bytes, var windowBytesMax) ->
                    encoded.add(FollowRequest.newBuilder()
                            .setCredit(FollowCredit.newBuilder().setBytes(bytes).setMaxWindowBytes(windowBytesMax))
                            .build());
                case ToLeader.Say(var partition, FollowerMessage.Open open) -> {
                    flush(acks, proofs, encoded);
                    encoded.add(FollowRequest.newBuilder()
                            .setOpen(open(partition, open))
                            .build());
                }
                case ToLeader.Say(var partition, FollowerMessage.Ack(var session, var end)) ->
                    aliases.of(partition)
                            .ifPresent(alias -> acks.add(FollowAck.newBuilder()
                                    .setAlias(alias)
                                    .setSession(session.value())
                                    .setEnd(end.value())
                                    .build()));
                case ToLeader.Say(var partition, FollowerMessage.StillFollows(var session, var number)) ->
                    aliases.of(partition)
                            .ifPresent(alias -> proofs.add(FollowProof.newBuilder()
                                    .setAlias(alias)
                                    .setSession(session.value())
                                    .setNumber(number)
                                    .build()));
                case ToLeader.Say(var partition, FollowerMessage.Close(var session)) -> {
                    flush(acks, proofs, encoded);
                    aliases.of(partition)
                            .ifPresent(alias -> encoded.add(FollowRequest.newBuilder()
                                    .setClose(FollowClose.newBuilder()
                                            .setAlias(alias)
                                            .setSession(session.value()))
                                    .build()));
                }
            }
        }
        flush(acks, proofs, encoded);
        return encoded;
    }

    private static void flush(List<FollowAck> acks, List<FollowProof> proofs, List<FollowRequest> encoded) {
        if (!acks.isEmpty()) {
            encoded.add(FollowRequest.newBuilder()
                    .setAcks(FollowAcks.newBuilder().addAllAcks(acks))
                    .build());
            acks.clear();
        }
        if (!proofs.isEmpty()) {
            encoded.add(FollowRequest.newBuilder()
                    .setProofs(FollowProofs.newBuilder().addAllProofs(proofs))
                    .build());
            proofs.clear();
        }
    }

    private FollowOpen open(TopicPartition partition, FollowerMessage.Open open) {
        var encoded = FollowOpen.newBuilder()
                .setAlias(aliases.draw(partition))
                .setTopicId(Uuids.bytes(partition.topicId()))
                .setPartition(partition.partition())
                .setSession(open.session().value())
                .setLeaderEpoch(open.leaderEpoch().value())
                .setBrokerEpoch(open.brokerEpoch().value())
                .setLogEnd(open.logEnd().value())
                .setDroppedDeletesEnd(open.droppedDeletesEnd().value())
                .setAnswersProbes(true);
        open.lastEpoch().ifPresent(epoch -> encoded.setLastEpoch(epoch.value()));
        return encoded.build();
    }

    /// @throws Malformed if the request is invalid at this point of the stream
    List<ToLeader> decode(FollowRequest request) throws Malformed {
        return switch (request.getRequestCase()) {
            case OPEN -> List.of(open(request.getOpen()));
            case ACKS -> acks(request.getAcks());
            case PROOFS -> proofs(request.getProofs());
            case CLOSE ->
                List.of(new ToLeader.Say(
                        known(request.getClose().getAlias()),
                        new FollowerMessage.Close(session(request.getClose().getSession()))));
            case CREDIT -> {
                if (request.getCredit().getBytes() <= 0) {
                    throw new Malformed("a credit of " + request.getCredit().getBytes() + " bytes");
                }
                yield List.of(new ToLeader.Credit(
                        request.getCredit().getBytes(), request.getCredit().getMaxWindowBytes()));
            }
            case INITIAL, REQUEST_NOT_SET -> throw new Malformed("a " + request.getRequestCase() + " within a stream");
        };
    }

    private ToLeader open(FollowOpen open) throws Malformed {
        if (open.getTopicId().size() != TopicId.BYTES
                || open.getPartition() < 0
                || open.getLeaderEpoch() < 0
                || open.getBrokerEpoch() < 0
                || (open.hasLastEpoch() && open.getLastEpoch() < 0)) {
            throw new Malformed("an opening with an invalid number");
        }
        var partition = new TopicPartition(TopicId.fromBytes(open.getTopicId().toByteArray()), open.getPartition());
        if (!aliases.learn(open.getAlias(), partition)) {
            throw new Malformed(
                    "alias " + open.getAlias() + " stands for another partition already, or is one too many");
        }
        return new ToLeader.Say(
                partition,
                new FollowerMessage.Open(
                        session(open.getSession()),
                        new LeaderEpoch(open.getLeaderEpoch()),
                        new BrokerEpoch(open.getBrokerEpoch()),
                        open.hasLastEpoch() ? Optional.of(new LeaderEpoch(open.getLastEpoch())) : Optional.empty(),
                        offset(open.getLogEnd()),
                        offset(open.getDroppedDeletesEnd())));
    }

    private List<ToLeader> acks(FollowAcks acks) throws Malformed {
        var decoded = new ArrayList<ToLeader>(acks.getAcksCount());
        for (var ack : acks.getAcksList()) {
            decoded.add(new ToLeader.Say(
                    known(ack.getAlias()), new FollowerMessage.Ack(session(ack.getSession()), offset(ack.getEnd()))));
        }
        return decoded;
    }

    private List<ToLeader> proofs(FollowProofs proofs) throws Malformed {
        var decoded = new ArrayList<ToLeader>(proofs.getProofsCount());
        for (var proof : proofs.getProofsList()) {
            decoded.add(new ToLeader.Say(
                    known(proof.getAlias()),
                    new FollowerMessage.StillFollows(session(proof.getSession()), proof.getNumber())));
        }
        return decoded;
    }

    private TopicPartition known(int alias) throws Malformed {
        return aliases.partition(alias)
                .orElseThrow(() -> new Malformed("alias " + alias + " was not opened on this stream"));
    }

    static StreamSession session(long value) throws Malformed {
        if (value < 0) {
            throw new Malformed("a session " + value);
        }
        return new StreamSession(value);
    }

    static Offset offset(long value) throws Malformed {
        if (value < 0) {
            throw new Malformed("an offset " + value);
        }
        return new Offset(value);
    }
}
