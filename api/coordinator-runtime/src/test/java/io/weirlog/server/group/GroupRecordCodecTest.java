package io.weirlog.server.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.LastTransaction;
import io.weirlog.coordinator.Silence;
import io.weirlog.coordinator.assignment.AssignorKind;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicMetadata;
import io.weirlog.coordinator.group.CommittedOffset;
import io.weirlog.coordinator.group.CurrentAssignment;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupMeta;
import io.weirlog.coordinator.group.GroupOrigin;
import io.weirlog.coordinator.group.GroupRecord;
import io.weirlog.coordinator.group.InstanceId;
import io.weirlog.coordinator.group.KafkaMember;
import io.weirlog.coordinator.group.MemberMetadata;
import io.weirlog.coordinator.group.OpaqueBytes;
import io.weirlog.coordinator.group.PendingOffset;
import io.weirlog.coordinator.group.Subscription;
import io.weirlog.metadata.codec.MalformedRecordException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GroupRecordCodecTest {
    private static final GroupId GROUP = new GroupId("readers");
    private static final MemberId MEMBER = new MemberId("m-1");
    private static final TopicPartition PARTITION = new TopicPartition(new TopicId(new UUID(1, 2)), 3);
    private static final TopicPartition OTHER = new TopicPartition(new TopicId(new UUID(1, 4)), 0);

    private static final List<GroupRecord> RECORDS = List.of(
            new GroupRecord.GroupChanged(
                    GROUP,
                    new GroupMeta(
                            7,
                            OptionalLong.of(1_000),
                            AssignorKind.RANGE,
                            12,
                            List.of(new UUID(5, 6)),
                            3,
                            10_000,
                            List.of(new MemberId("former")),
                            "shop",
                            false,
                            Map.of(),
                            GroupOrigin.UNKNOWN)),
            new GroupRecord.GroupChanged(
                    GROUP,
                    new GroupMeta(
                            0,
                            OptionalLong.empty(),
                            AssignorKind.STICKY,
                            0,
                            List.of(),
                            0,
                            0,
                            List.of(),
                            "",
                            false,
                            Map.of(),
                            GroupOrigin.UNKNOWN)),
            new GroupRecord.GroupRemoved(GROUP),
            new GroupRecord.MemberChanged(
                    GROUP,
                    MEMBER,
                    new MemberMetadata(
                            Optional.of(new InstanceId("host-1")),
                            "billing",
                            "rack-a",
                            new Subscription(List.of("orders", "bills"), Optional.of("audit-.*")),
                            45_000,
                            60_000,
                            AssignorKind.UNIFORM)),
            new GroupRecord.MemberChanged(
                    GROUP,
                    MEMBER,
                    new MemberMetadata(
                            Optional.empty(), "", "", Subscription.of("orders"), 45_000, 60_000, AssignorKind.STICKY)),
            new GroupRecord.MemberRemoved(GROUP, MEMBER),
            new GroupRecord.TargetChanged(GROUP, MEMBER, new TreeSet<>(List.of(PARTITION, OTHER))),
            new GroupRecord.TargetChanged(GROUP, MEMBER, new TreeSet<>()),
            new GroupRecord.TargetRemoved(GROUP, MEMBER),
            new GroupRecord.CurrentChanged(
                    GROUP,
                    MEMBER,
                    new CurrentAssignment(9, 4, new TreeMap<>(Map.of(PARTITION, 5)), new TreeMap<>(Map.of(OTHER, 4)))),
            new GroupRecord.CurrentRemoved(GROUP, MEMBER),
            new GroupRecord.OffsetCommitted(
                    GROUP,
                    PARTITION,
                    new CommittedOffset(
                            77,
                            OptionalInt.of(3),
                            0,
                            "done by host-1",
                            5_000,
                            12,
                            Optional.of(new UUID(5, 6)),
                            OptionalLong.of(76))),
            new GroupRecord.OffsetCommitted(
                    GROUP,
                    PARTITION,
                    new CommittedOffset(
                            0, OptionalInt.empty(), 0, "", 5_000, 0, Optional.empty(), OptionalLong.empty())),
            new GroupRecord.OffsetRemoved(GROUP, PARTITION),
            new GroupRecord.OffsetPending(
                    GROUP,
                    9,
                    PARTITION,
                    new PendingOffset(
                            4,
                            2,
                            new CommittedOffset(
                                    7,
                                    OptionalInt.of(3),
                                    0,
                                    "",
                                    5_000,
                                    12,
                                    Optional.of(new UUID(5, 6)),
                                    OptionalLong.empty()))),
            new GroupRecord.PendingRemoved(GROUP, 9, PARTITION),
            new GroupRecord.TransactionEnded(9, new LastTransaction(4, 5_000)),
            new GroupRecord.EndForgotten(9));

    @Test
    void recordsComeBackAsTheyWere() throws MalformedRecordException {
        for (var record : RECORDS) {
            var encoded = GroupRecordCodec.encode(record);
            assertEquals(record, GroupRecordCodec.decode(encoded.key(), encoded.value()));
        }
    }

    /// A value and the tombstone that ends it must have the same key, byte by byte, or compaction keeps both.
    @Test
    void keysHaveFixedBytes() {
        assertKey("0a07726561646572731200", RECORDS.get(0), RECORDS.get(1), RECORDS.get(2));
        assertKey("0a07726561646572731a050a036d2d31", RECORDS.get(3), RECORDS.get(4), RECORDS.get(5));
        assertKey("0a077265616465727322050a036d2d31", RECORDS.get(6), RECORDS.get(7), RECORDS.get(8));
        assertKey("0a07726561646572732a050a036d2d31", RECORDS.get(9), RECORDS.get(10));
        assertKey(
                "0a077265616465727332140a10000000000000000100000000000000021003",
                RECORDS.get(11),
                RECORDS.get(12),
                RECORDS.get(13));
        assertKey(
                "0a07726561646572733a1608091210000000000000000100000000000000021803", RECORDS.get(14), RECORDS.get(15));
        assertKey("42020809", RECORDS.get(16), RECORDS.get(17));
    }

    private static void assertKey(String hex, GroupRecord... records) {
        for (var record : records) {
            assertEquals(hex(hex), GroupRecordCodec.encode(record).key(), record::toString);
        }
    }

    /// Brokers that know no request ids, member counts and session timeouts have written these values, and
    /// read them: they skip what comes behind.
    @Test
    void valuesWithLaterFieldsBeginLikeThoseWithout() throws MalformedRecordException {
        assertValue(
                "080710e8071803200c",
                "2a100000000000000005000000000000000630033a06666f726d657240904e4a0473686f70",
                new GroupRecord.GroupChanged(
                        GROUP,
                        new GroupMeta(
                                7,
                                OptionalLong.of(1_000),
                                AssignorKind.RANGE,
                                12,
                                List.of(),
                                0,
                                0,
                                List.of(),
                                "",
                                false,
                                Map.of(),
                                GroupOrigin.UNKNOWN)),
                RECORDS.get(0));
        assertValue(
                "084d10031a0e646f6e6520627920686f73742d31208827280c",
                "321000000000000000050000000000000006384c",
                new GroupRecord.OffsetCommitted(
                        GROUP,
                        PARTITION,
                        new CommittedOffset(
                                77,
                                OptionalInt.of(3),
                                0,
                                "done by host-1",
                                5_000,
                                12,
                                Optional.empty(),
                                OptionalLong.empty())),
                RECORDS.get(11));
    }

    @Test
    void aGenerationWithoutASessionTimeoutIsRead() throws MalformedRecordException {
        var meta = new GroupMeta(
                7,
                OptionalLong.empty(),
                AssignorKind.STICKY,
                0,
                List.of(),
                3,
                0,
                List.of(),
                "",
                false,
                Map.of(),
                GroupOrigin.UNKNOWN);
        assertEquals(
                new GroupRecord.GroupChanged(GROUP, meta),
                GroupRecordCodec.decode(hex("0a07726561646572731200"), Optional.of(hex("080718013003"))));
    }

    private static void assertValue(String hex, String requestHex, GroupRecord without, GroupRecord with)
            throws MalformedRecordException {
        var encoded = GroupRecordCodec.encode(without);
        assertEquals(Optional.of(hex(hex)), encoded.value());
        assertEquals(without, GroupRecordCodec.decode(encoded.key(), Optional.of(hex(hex))));
        assertEquals(
                Optional.of(hex(hex + requestHex)),
                GroupRecordCodec.encode(with).value());
    }

    /// What is no record of ours is said to be none, whatever it is.
    @Test
    void damagedRecordsAreRefused() {
        for (long seed = 1; seed <= 20_000; seed++) {
            var random = new Random(seed);
            var encoded = GroupRecordCodec.encode(RECORDS.get(random.nextInt(RECORDS.size())));
            var key = damaged(encoded.key(), random);
            var value = encoded.value().map(bytes -> damaged(bytes, random));
            try {
                GroupRecordCodec.decode(key, value);
            } catch (MalformedRecordException expected) {
                // Refused in the one way that callers are prepared for.
            }
        }
        assertThrows(MalformedRecordException.class, () -> GroupRecordCodec.decode(ByteString.EMPTY, Optional.empty()));
        assertThrows(
                MalformedRecordException.class,
                () -> GroupRecordCodec.decode(hex("0a01677a00"), Optional.empty()),
                "a key of a later version");
    }

    private static ByteString hex(String text) {
        return ByteString.copyFrom(HexFormat.of().parseHex(text));
    }

    private static ByteString damaged(ByteString bytes, Random random) {
        var damaged = bytes.toByteArray();
        if (damaged.length > 0 && random.nextInt(3) > 0) {
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return ByteString.copyFrom(damaged);
    }

    @Test
    void keepsTheDetailsOfKafkaMembers() throws Exception {
        var group = new GroupId("g");
        var member = new MemberId("m");
        var metadata =
                new MemberMetadata(Optional.empty(), "", "", Subscription.of("orders"), 1, 1, AssignorKind.STICKY);
        for (var record : List.of(
                new GroupRecord.MemberChanged(group, member, metadata.with(KafkaMember.consumer(""))),
                new GroupRecord.MemberChanged(
                        group,
                        member,
                        metadata.with(new Subscription(List.of(), Optional.of("a|b"), Optional.of(List.of())))),
                new GroupRecord.MemberChanged(
                        group,
                        member,
                        metadata.with(new Subscription(List.of(), Optional.of("a|b"), Optional.of(List.of("a"))))),
                new GroupRecord.MemberChanged(
                        group, member, metadata.with(new KafkaMember("::1", true, List.of("sticky", "range"), true))),
                new GroupRecord.GroupChanged(
                        group,
                        new GroupMeta(
                                7,
                                OptionalLong.empty(),
                                AssignorKind.STICKY,
                                0,
                                List.of(),
                                1,
                                0,
                                List.of(),
                                "",
                                true,
                                Map.of(member, 5),
                                new GroupOrigin(3, 4, true, true))))) {
            var encoded = GroupRecordCodec.encode(record);
            assertEquals(record, GroupRecordCodec.decode(encoded.key(), encoded.value()));
        }
    }

    @Test
    void classicGroupsAndSilencesHaveFixedBytes() throws MalformedRecordException {
        var classic = new GroupRecord.ClassicChanged(GROUP, "range", Optional.of(MEMBER), true);
        var leaderless = new GroupRecord.ClassicChanged(GROUP, "range", Optional.empty(), false);
        var protocol = new ClassicMetadata.Protocol("range", OpaqueBytes.of(new byte[] {1, 2}));
        var metadata = new ClassicMetadata(
                Optional.of(new InstanceId("i")),
                "c",
                "h",
                45_000,
                -1,
                "consumer",
                List.of(protocol),
                Set.of("b", "a"));
        var member =
                new GroupRecord.ClassicMemberChanged(GROUP, MEMBER, metadata, OpaqueBytes.of(new byte[] {3}), true);
        var silence = new GroupRecord.SilenceChanged(GROUP, MEMBER, new Silence.Overdue(6_000, 3_000));
        var group = "0a0772656164657273";
        assertBytes(group + "5200", "0a0572616e676512036d2d311801", classic, new GroupRecord.ClassicRemoved(GROUP));
        assertBytes(group + "5200", "0a0572616e6765", leaderless, new GroupRecord.ClassicRemoved(GROUP));
        assertBytes(
                group + "5a050a036d2d31",
                "0a01691201631a016820c8df0228013208636f6e73756d65723a0b0a0572616e6765120201024201614201624a01035001",
                member,
                new GroupRecord.ClassicMemberRemoved(GROUP, MEMBER));
        assertBytes(group + "62050a036d2d31", "08f02e10b817", silence, new GroupRecord.SilenceRemoved(GROUP, MEMBER));
    }

    private static void assertBytes(String key, String value, GroupRecord record, GroupRecord tombstone)
            throws MalformedRecordException {
        assertKey(key, record, tombstone);
        assertEquals(Optional.of(hex(value)), GroupRecordCodec.encode(record).value());
        assertEquals(Optional.empty(), GroupRecordCodec.encode(tombstone).value());
        assertEquals(record, GroupRecordCodec.decode(hex(key), Optional.of(hex(value))));
        assertEquals(tombstone, GroupRecordCodec.decode(hex(key), Optional.empty()));
    }
}
