package io.weirlog.metadata.codec;

import static io.weirlog.metadata.RegistrationBuilder.registration;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.ElectionResult;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.IsrChange;
import io.weirlog.metadata.command.IsrResult;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RebalanceRequest;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.StateHash;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.SiteImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/// A command and a reply of each kind, with their bytes.
final class GoldenMessages {
    private static final RequestId REQUEST = new RequestId(UUID.fromString("00000000-0000-0001-0000-000000000002"));
    static final TopicId TOPIC = TopicId.parse("00000000-0000-0003-0000-000000000004");
    static final RebalanceImage REBALANCE = new RebalanceImage(
            1,
            2,
            RebalanceImage.State.RUNNING,
            new RebalanceImage.Goal(List.of(new BrokerId(4)), "t", 5, OptionalLong.of(6)),
            new RebalanceImage.Progress(
                    new RebalanceImage.Work(1, 2), new RebalanceImage.Work(3, 4), OptionalLong.of(5), "n"),
            List.of(new RebalanceImage.Move(
                    new TopicPartition(TOPIC, 2), List.of(new BrokerId(4)), List.of(new BrokerId(5)), 6, 7)));
    static final UUID INCARNATION = UUID.fromString("00000000-0000-0005-0000-000000000006");

    private static final String REQUEST_HEX = "0a1000000000000000010000000000000002";

    static final MetadataCommand REGISTER = registration(300, INCARNATION)
            .requestId(REQUEST)
            .rack(Optional.of("r1"))
            .endpoints(Map.of("client", new Endpoint("h", 7171), "a", new Endpoint("g", 1)))
            .fenced(true)
            .features(FeatureRange.FIRST)
            .build();
    private static final MetadataCommand CREATE = new MetadataCommand.CreateTopic(
            REQUEST, "t", TOPIC, 3, 1, Map.of("retention.ms", "1", "durability", "fsync"));

    private GoldenMessages() {}

    /// The bytes of logs that exist: these may never change.
    static Map<MetadataCommand, String> goldenCommands() {
        var golden = new LinkedHashMap<MetadataCommand, String>();
        golden.put(
                REGISTER,
                "0a1000000000000000010000000000000002123508ac02121000000000000000050000000000000006"
                        + "1a02723122080a01611201671801220e0a06636c69656e741201681883382801");
        golden.put(
                CREATE,
                "0a10000000000000000100000000000000021a410a017412100000000000000003000000000000000418032001"
                        + "2a130a0a6475726162696c69747912056673796e632a110a0c726574656e74696f6e2e6d73120131");
        golden.put(new MetadataCommand.DeleteTopic(REQUEST, "t"), "0a100000000000000001000000000000000222030a0174");
        golden.put(
                new MetadataCommand.DeleteTopic(REQUEST, TOPIC),
                "0a10000000000000000100000000000000022212121000000000000000030000000000000004");
        golden.put(
                registration(300, INCARNATION)
                        .requestId(REQUEST)
                        .endpoints(Map.of("a", new Endpoint("g", 1)))
                        .cleanlyStopped(Optional.of(new BrokerEpoch(9)))
                        .features(FeatureRange.FIRST)
                        .build(),
                "0a1000000000000000010000000000000002"
                        + "122108ac0212100000000000000005000000000000000622080a016112016718013009");
        golden.put(
                new MetadataCommand.FenceBroker(REQUEST, new BrokerId(300), new BrokerEpoch(9)),
                "0a10000000000000000100000000000000022a0508ac021009");
        golden.put(
                new MetadataCommand.FenceBrokers(
                        REQUEST, List.of(new MetadataCommand.BrokerLife(new BrokerId(300), new BrokerEpoch(9)))),
                "0a1000000000000000010000000000000002" + "aa0107" + "0a0508ac021009");
        golden.put(
                new MetadataCommand.UnfenceBroker(REQUEST, new BrokerId(300), new BrokerEpoch(9)),
                "0a1000000000000000010000000000000002320508ac021009");
        golden.put(
                new MetadataCommand.DrainBroker(REQUEST, new BrokerId(300), new BrokerEpoch(9)),
                "0a10000000000000000100000000000000023a0508ac021009");
        golden.put(
                new MetadataCommand.UnregisterBroker(REQUEST, new BrokerId(300), new BrokerEpoch(9)),
                "0a1000000000000000010000000000000002420508ac021009");
        golden.put(
                new MetadataCommand.AlterIsr(
                        REQUEST,
                        new BrokerId(300),
                        new BrokerEpoch(9),
                        List.of(new IsrChange(
                                new TopicPartition(TOPIC, 2),
                                new LeaderEpoch(3),
                                4,
                                List.of(new IsrChange.Member(new BrokerId(1), new BrokerEpoch(5)))))),
                "0a10000000000000000100000000000000024a2508ac0210091a1e"
                        + "0a1000000000000000030000000000000004100218032004" + "2a0408011005");
        golden.put(
                new MetadataCommand.ElectLeaders(
                        REQUEST, ElectionKind.PREFERRED, List.of(new TopicPartition(TOPIC, 2))),
                "0a100000000000000001000000000000000252160a14" + "0a10000000000000000300000000000000041002");
        golden.put(
                new MetadataCommand.ElectLeaders(REQUEST, ElectionKind.UNCLEAN, List.of(new TopicPartition(TOPIC, 2))),
                "0a1000000000000000010000000000000002" + "52180a140a100000000000000003000000000000000410021001");
        golden.put(
                new MetadataCommand.ElectLeaders(
                        REQUEST,
                        ElectionKind.UNCLEAN,
                        List.of(new TopicPartition(TOPIC, 2)),
                        Map.of(new TopicPartition(TOPIC, 2), new BrokerId(3)),
                        Map.of()),
                "0a1000000000000000010000000000000002" + "521e0a140a100000000000000003000000000000000410021001"
                        + "1a0408001003");
        golden.put(
                new MetadataCommand.CancelDrain(REQUEST, new BrokerId(300), new BrokerEpoch(9)),
                REQUEST_HEX + "c20105" + "08ac021009");
        golden.put(
                new MetadataCommand.AlterCordon(
                        REQUEST, new BrokerId(300), CordonAction.EVACUATE, List.of(new UUID(0, 1))),
                REQUEST_HEX + "f20117" + "08ac021003" + "1a10" + "00".repeat(15) + "01");
        golden.put(
                new MetadataCommand.AlterHistory(REQUEST, new HistoryRequest.Open(Optional.empty(), 5)),
                REQUEST_HEX + "820204" + "12021005");
        golden.put(
                new MetadataCommand.AssignDirectories(
                        REQUEST,
                        new BrokerId(3),
                        new BrokerEpoch(9),
                        7,
                        Map.of(
                                new TopicPartition(new TopicId(new UUID(1, 2)), 3),
                                Optional.of(new UUID(8, 9)),
                                new TopicPartition(new TopicId(new UUID(1, 2)), 4),
                                Optional.empty())),
                REQUEST_HEX + "fa0148" + "0809" + "1244" + "08031007" + "1a270a1000000000000000010000000000000002"
                        + "121000000000000000080000000000000009" + "1a0103" + "1a150a1000000000000000010000000000000002"
                        + "1a0104");
        golden.put(
                new MetadataCommand.RecordGeneration(REQUEST, new BrokerId(300), new BrokerEpoch(9), INCARNATION, 7),
                REQUEST_HEX + "ba011b" + "08ac021009" + "1a14" + "0a1000000000000000050000000000000006" + "1007");
        golden.put(
                new MetadataCommand.AlterSettings(
                        REQUEST, Optional.of(new BrokerId(0)), Map.of("a", "1"), Set.of("b"), OptionalLong.of(9), 7),
                REQUEST_HEX + "ca0111" + "0800" + "12060a0161120131" + "1a0162" + "20092807");
        golden.put(
                new MetadataCommand.AlterSite(REQUEST, new SiteImage(SiteImage.Role.DEMOTED, 2, "p", "h", 5), true),
                REQUEST_HEX + "d20210" + "0a0c" + "08031002" + "1a0170" + "220168" + "2805" + "1001");
        golden.put(new MetadataCommand.ReserveSchemaIds(REQUEST, 1, 101), REQUEST_HEX + "8a0204" + "08011065");
        golden.put(
                new MetadataCommand.AlterTrash(REQUEST, new TrashRequest.Sweep(7, 9)),
                REQUEST_HEX + "c20206" + "0a0408071009");
        golden.put(
                new MetadataCommand.AlterTrash(REQUEST, new TrashRequest.Erase(List.of(), 3)),
                REQUEST_HEX + "c20204" + "12021003");
        putRebalanceCommands(golden);
        putArchiveCommands(golden);
        putTopicCommands(golden);
        putNodeCommands(golden);
        AccessExamples.requests()
                .forEach((request, hex) ->
                        golden.put(new MetadataCommand.AlterAccess(REQUEST, request), REQUEST_HEX + hex));
        golden.put(
                new MetadataCommand.AllocateProducerIds(REQUEST, new BrokerId(300), new BrokerEpoch(9)),
                "0a10000000000000000100000000000000025a0508ac021009");
        return golden;
    }

    static ArchiveHead head(String key) {
        return new ArchiveHead(
                new Offset(1),
                new Offset(9),
                Optional.of(new LeaderEpoch(3)),
                4,
                Optional.of(new ArchiveHead.Contents(key, 5, 6, new Offset(7), 8, 9)));
    }

    private static void putArchiveCommands(Map<MetadataCommand, String> golden) {
        var partition = new TopicPartition(TOPIC, 2);
        var epoch = new LeaderEpoch(5);
        var topic = new NewTopic("t", TOPIC, 3, 1, Map.of());
        var plain = head("a/b");
        var backlogged =
                new ArchiveHead(plain.start(), plain.end(), plain.lastEpoch(), 4, plain.contents(), new Offset(10));
        Map.<ArchiveRequest, String>of(
                        new ArchiveRequest.Claim("a"),
                        "d201030a0161",
                        new ArchiveRequest.Move("a", "b"),
                        "d20109a201060a0161120162",
                        new ArchiveRequest.TakeHeads(List.of()),
                        "d20103aa0100",
                        new ArchiveRequest.Adopt("a"),
                        "d20103120161",
                        new ArchiveRequest.Forget(7),
                        "d201023807",
                        new ArchiveRequest.Commit(
                                List.of(new ArchiveRequest.HeadChange(partition, epoch, head("a/b")))),
                        "d201351a330a310a1000000000000000030000000000000004121b0802100118092003280432"
                                + "0f1203612f62180520062807300838091805",
                        new ArchiveRequest.Commit(List.of(new ArchiveRequest.HeadChange(partition, epoch, backlogged))),
                        "d201371a350a330a1000000000000000030000000000000004121d0802100118092003280432"
                                + "0f1203612f6218052006280730083809380a1805",
                        new ArchiveRequest.AdvanceStart(partition, epoch, new Offset(9), Optional.of(epoch)),
                        "d20120221e0a1000000000000000030000000000000004120808021009180920051805",
                        new ArchiveRequest.RestoreTopic(
                                topic, TOPIC, Map.of(0, head("a/b"), 2, head("a/c")), epoch, 6, Optional.empty()),
                        "d2016d2a6b0a190a017412100000000000000003000000000000000418032001124a0a100000"
                                + "000000000003000000000000000412191001180920032804320f1203612f6218052006280730"
                                + "083809121b08021001180920032804320f08021201631805200628073008380918052006",
                        new ArchiveRequest.UndeleteTopic(topic, TOPIC),
                        "d2012f322d0a190a017412100000000000000003000000000000000418032001121000000000"
                                + "000000030000000000000004")
                .forEach((request, hex) ->
                        golden.put(new MetadataCommand.AlterArchive(REQUEST, request), REQUEST_HEX + hex));
    }

    private static void putRebalanceCommands(Map<MetadataCommand, String> golden) {
        var goal = "0a0104" + "120174" + "1805" + "2006";
        golden.put(
                new MetadataCommand.AlterRebalance(REQUEST, new RebalanceRequest.Start(REBALANCE.goal())),
                REQUEST_HEX + "92030c0a0a" + goal);
        golden.put(
                new MetadataCommand.AlterRebalance(
                        REQUEST, new RebalanceRequest.ChangeState(RebalanceImage.State.PAUSED)),
                REQUEST_HEX + "9203021002");
        golden.put(
                new MetadataCommand.AlterRebalance(REQUEST, new RebalanceRequest.Advance(REBALANCE)),
                REQUEST_HEX + "9203411a3f" + "080110021801220a" + goal + "2801300238034004480552016e"
                        + "5a1e0a10000000000000000300000000000000041002" + "1a010422010528063007");
    }

    private static void putTopicCommands(Map<MetadataCommand, String> golden) {
        var name = new TopicRef.ByName("t");
        var chosen = List.of(List.of(new BrokerId(1)));
        var pair = List.of(new BrokerId(1), new BrokerId(2));
        golden.put(
                new MetadataCommand.CreateTopics(REQUEST, List.of(new NewTopic("t", TOPIC, 3, 1, chosen, Map.of()))),
                REQUEST_HEX + "6a200a1e0a0174" + "121000000000000000030000000000000004" + "1803200132030a0101");
        golden.put(new MetadataCommand.DeleteTopics(REQUEST, List.of(name)), REQUEST_HEX + "72050a030a0174");
        golden.put(
                new MetadataCommand.CreatePartitions(REQUEST, name, 5, List.of(pair)),
                REQUEST_HEX + "7a0d0a030a017410051a040a020102");
        golden.put(
                new MetadataCommand.AlterTopicConfigs(REQUEST, name, Map.of("retention.ms", "1"), Set.of("flush.ms")),
                REQUEST_HEX + "8201220a030a0174" + "12110a0c726574656e74696f6e2e6d73120131" + "1a08666c7573682e6d73");
        var partition = new TopicPartition(TOPIC, 2);
        golden.put(
                new MetadataCommand.AlterReassignments(
                        REQUEST,
                        List.of(
                                new ReplicaMove(partition, Optional.of(pair)),
                                new ReplicaMove(partition, Optional.empty())),
                        false),
                REQUEST_HEX + "62320a1a0a10000000000000000300000000000000041002" + "1a040a020102"
                        + "0a140a10000000000000000300000000000000041002");
    }

    private static void putNodeCommands(Map<MetadataCommand, String> golden) {
        var endpoints = Map.of("a", new Endpoint("g", 1));
        golden.put(
                registration(300, INCARNATION)
                        .requestId(REQUEST)
                        .endpoints(endpoints)
                        .cleanlyStopped(Optional.of(new BrokerEpoch(9)))
                        .directories(List.of(TOPIC.value()))
                        .features(new FeatureRange(1, 2))
                        .build(),
                REQUEST_HEX + "123908ac02121000000000000000050000000000000006" + "22080a016112016718013009"
                        + "3a1000000000000000030000000000000004" + "420408011002");
        golden.put(
                registration(300, INCARNATION)
                        .requestId(REQUEST)
                        .endpoints(endpoints)
                        .features(FeatureRange.FIRST)
                        .generations(Map.of(INCARNATION, 7L))
                        .metadataIndex(OptionalLong.of(9))
                        .build(),
                REQUEST_HEX + "123708ac02121000000000000000050000000000000006" + "22080a01611201671801"
                        + "52140a10000000000000000500000000000000061007" + "5809");
        golden.put(
                new MetadataCommand.RegisterController(
                        REQUEST, new BrokerId(300), INCARNATION, endpoints, new FeatureRange(1, 2)),
                REQUEST_HEX + "8a012508ac02121000000000000000050000000000000006" + "1a080a01611201671801"
                        + "220408011002");
        golden.put(
                new MetadataCommand.UnregisterController(REQUEST, new BrokerId(300), INCARNATION),
                REQUEST_HEX + "92011508ac02121000000000000000050000000000000006");
        golden.put(
                new MetadataCommand.RegisterRoom(REQUEST, new BrokerId(300), new NodeRoom(5, 6, 7)),
                REQUEST_HEX + "ca020908ac02100518062007");
        golden.put(new MetadataCommand.FinalizeFeatureLevel(REQUEST, 2), REQUEST_HEX + "9a01020802");
        golden.put(new MetadataCommand.FinalizeWithRenames(REQUEST, 6), REQUEST_HEX + "9202020806");
        golden.put(
                new MetadataCommand.CheckState(REQUEST, Optional.of(new StateHash(7, "ab"))),
                REQUEST_HEX + "a201080a06080712026162");
        golden.put(new MetadataCommand.CheckState(REQUEST, Optional.empty()), REQUEST_HEX + "a20100");
    }

    static Map<MetadataReply, String> goldenReplies() {
        var golden = new LinkedHashMap<MetadataReply, String>();
        golden.put(new MetadataReply.TopicCreated(TOPIC, 5), "0a140a10000000000000000300000000000000041005");
        golden.put(new MetadataReply.TopicDeleted(TOPIC, 5), "12140a10000000000000000300000000000000041005");
        golden.put(new MetadataReply.BrokerRegistered(new BrokerEpoch(4), 5), "1a0408041005");
        golden.put(new MetadataReply.Rejected(RejectReason.LIMIT_EXCEEDED, "no"), "2206080a12026e6f");
        golden.put(
                new MetadataReply.IsrAltered(
                        List.of(
                                new IsrResult.Altered(new LeaderEpoch(3), 4),
                                new IsrResult.Refused(IsrResult.Reason.NOT_LEADER)),
                        5),
                "320e0805" + "12060a0408031004" + "12021002");
        golden.put(
                new MetadataReply.LeadersElected(List.of(ElectionResult.ELECTED, ElectionResult.NOT_AVAILABLE), 5),
                "3a06080512020104");
        golden.put(new MetadataReply.ProducerIdsAllocated(1_000, 1_000, 5), "420808e80710e8071805");
        golden.put(new MetadataReply.Done(5), "2a020805");
        golden.put(
                new MetadataReply.Batch(
                        List.of(new ItemResult.Accepted(), new ItemResult.Refused(RejectReason.INVALID_REPLICAS, "no")),
                        5),
                "4a0e0805" + "1200" + "12080a06081012026e6f");
        return golden;
    }
}
