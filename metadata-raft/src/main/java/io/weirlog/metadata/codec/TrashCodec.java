package io.weirlog.metadata.codec;

import io.weirlog.common.TopicId;
import io.weirlog.metadata.command.TrashRequest;
import io.weirlog.metadata.image.TrashEntry;
import io.weirlog.metadata.image.TrashedMarkers;
import io.weirlog.storage.v1.AlterTrashRecord;
import io.weirlog.storage.v1.ErasedOffsetRecord;
import io.weirlog.storage.v1.TrashEntryRecord;
import io.weirlog.storage.v1.TrashErasureRecord;
import io.weirlog.storage.v1.TrashMarkerRecord;
import io.weirlog.storage.v1.TrashStampRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.pcollections.TreePSet;

/// Encodes the trash table and its changes.
final class TrashCodec {
    private TrashCodec() {}

    static AlterTrashRecord encoded(TrashRequest request) {
        var record = AlterTrashRecord.newBuilder();
        switch (request) {
            case TrashRequest.Sweep(var nowMillis, var expiredUpTo) ->
                record.getSweepBuilder().setNowMillis(nowMillis).setExpiredUpToIndex(expiredUpTo);
            case TrashRequest.Erase(var erasures, var upTo, var makesRoom) ->
                record.getEraseBuilder()
                        .addAllErasures(
                                erasures.stream().map(TrashCodec::encoded).toList())
                        .setUpToIndex(upTo)
                        .setMakesRoom(makesRoom);
            case TrashRequest.KeepMarkers(var topic, var markers) ->
                record.getKeepMarkersBuilder()
                        .setTopicId(Fields.bytes(topic.value()))
                        .addAllMarkers(markers.stream().map(TrashCodec::encoded).toList());
            case TrashRequest.BeginRestore(var source, var topic, var lacksRecords) ->
                record.getBeginRestoreBuilder()
                        .setSource(Fields.bytes(source.value()))
                        .setTopic(TopicCodec.encoded(topic))
                        .setLacksRecords(lacksRecords);
            case TrashRequest.FinishRestore(var source, var target, var upTo) ->
                record.getFinishRestoreBuilder()
                        .setSource(encoded(source))
                        .setTarget(Fields.bytes(target.value()))
                        .setUpToIndex(upTo);
        }
        return record.build();
    }

    static TrashRequest request(AlterTrashRecord record) throws MalformedRecordException {
        return switch (record.getRequestCase()) {
            case SWEEP ->
                new TrashRequest.Sweep(
                        record.getSweep().getNowMillis(), record.getSweep().getExpiredUpToIndex());
            case ERASE ->
                new TrashRequest.Erase(
                        Fields.list(record.getErase().getErasuresList(), TrashCodec::erasure),
                        record.getErase().getUpToIndex(),
                        record.getErase().getMakesRoom());
            case KEEP_MARKERS ->
                new TrashRequest.KeepMarkers(
                        Fields.topicId(record.getKeepMarkers().getTopicId()),
                        Fields.list(record.getKeepMarkers().getMarkersList(), TrashCodec::marker));
            case BEGIN_RESTORE -> {
                var begin = record.getBeginRestore();
                yield new TrashRequest.BeginRestore(
                        Fields.topicId(begin.getSource()),
                        TopicCodec.decoded(begin.getTopic()),
                        begin.getLacksRecords());
            }
            case FINISH_RESTORE -> {
                var finish = record.getFinishRestore();
                yield new TrashRequest.FinishRestore(
                        erasure(finish.getSource()), Fields.topicId(finish.getTarget()), finish.getUpToIndex());
            }
            case REQUEST_NOT_SET -> throw new MalformedRecordException("no known change of the trash");
        };
    }

    static TrashEntryRecord encoded(TrashEntry entry) {
        var record = TrashEntryRecord.newBuilder()
                .setTopicId(Fields.bytes(entry.id().value()))
                .addAllErasedBefore(encoded(entry.erasedBefore()));
        entry.deletion()
                .ifPresent(one -> record.setDeletedTopic(ImageCodec.record(one.topic()))
                        .setDeletion(encoded(one.stamp()))
                        .setMarkersAreComplete(one.markers().isComplete())
                        .addAllMarkers(one.markers().all().stream()
                                .map(TrashCodec::encoded)
                                .toList()));
        entry.deletion()
                .flatMap(TrashEntry.Deletion::copyOf)
                .ifPresent(id -> record.setCopyOf(Fields.bytes(id.value())));
        entry.deletion()
                .flatMap(TrashEntry.Deletion::rules)
                .ifPresent(rules -> record.getAccessBuilder()
                        .addAllRules(rules.stream().map(AccessRecords::record).toList()));
        entry.deletion().ifPresent(one -> one.user().ifPresent(record::setDeletedBy));
        entry.formers()
                .forEach(one -> record.addFormersBuilder()
                        .addAllConfigs(Fields.configs(one.configs()))
                        .setStamp(encoded(one.stamp())));
        entry.restore()
                .ifPresent(one -> record.getRestoreBuilder()
                        .setTarget(Fields.bytes(one.target().value()))
                        .setLacksRecords(one.lacksRecords()));
        return record.build();
    }

    static TrashEntry entry(TrashEntryRecord record) throws MalformedRecordException {
        var restore = record.getRestore();
        var markers = new TrashedMarkers(
                record.getMarkersAreComplete(),
                TreePSet.from(Fields.list(record.getMarkersList(), TrashCodec::marker)));
        var copyOf = record.hasCopyOf() ? Optional.of(Fields.topicId(record.getCopyOf())) : Optional.<TopicId>empty();
        return new TrashEntry(
                Fields.topicId(record.getTopicId()),
                record.hasDeletedTopic()
                        ? Optional.of(new TrashEntry.Deletion(
                                ImageCodec.image(record.getDeletedTopic()),
                                stamp(record.getDeletion()),
                                markers,
                                copyOf,
                                record.hasAccess()
                                        ? Optional.of(AccessCodec.rules(
                                                record.getAccess().getRulesList()))
                                        : Optional.empty(),
                                Fields.user(record.hasDeletedBy(), record.getDeletedBy())))
                        : Optional.empty(),
                Fields.list(
                        record.getFormersList(),
                        one -> new TrashEntry.Former(Fields.configs(one.getConfigsList()), stamp(one.getStamp()))),
                offsets(record.getErasedBeforeList()),
                record.hasRestore()
                        ? Optional.of(
                                new TrashEntry.Restore(Fields.topicId(restore.getTarget()), restore.getLacksRecords()))
                        : Optional.empty());
    }

    private static TrashMarkerRecord encoded(TrashedMarkers.Marker marker) {
        return TrashMarkerRecord.newBuilder()
                .setPartition(marker.partition())
                .setProducerId(marker.producerId())
                .setProducerEpoch(marker.producerEpoch())
                .setTransactionNumber(marker.number())
                .setCommitted(marker.commits())
                .build();
    }

    private static TrashedMarkers.Marker marker(TrashMarkerRecord record) {
        return new TrashedMarkers.Marker(
                record.getPartition(),
                record.getProducerId(),
                record.getProducerEpoch(),
                record.getTransactionNumber(),
                record.getCommitted());
    }

    private static TrashErasureRecord encoded(TrashRequest.Erasure erasure) {
        return TrashErasureRecord.newBuilder()
                .setTopicId(Fields.bytes(erasure.topic().value()))
                .addAllBefore(encoded(erasure.before()))
                .build();
    }

    private static TrashRequest.Erasure erasure(TrashErasureRecord record) throws MalformedRecordException {
        return new TrashRequest.Erasure(Fields.topicId(record.getTopicId()), offsets(record.getBeforeList()));
    }

    private static List<ErasedOffsetRecord> encoded(Map<Integer, Long> offsets) {
        return offsets.entrySet().stream()
                .map(one -> ErasedOffsetRecord.newBuilder()
                        .setPartition(one.getKey())
                        .setOffset(one.getValue())
                        .build())
                .toList();
    }

    private static Map<Integer, Long> offsets(List<ErasedOffsetRecord> records) {
        var offsets = new TreeMap<Integer, Long>();
        records.forEach(one -> offsets.put(one.getPartition(), one.getOffset()));
        return offsets;
    }

    private static TrashStampRecord encoded(TrashEntry.Stamp stamp) {
        var record = TrashStampRecord.newBuilder().setIndex(stamp.index());
        stamp.millis().ifPresent(record::setMillis);
        return record.build();
    }

    private static TrashEntry.Stamp stamp(TrashStampRecord record) {
        return new TrashEntry.Stamp(
                record.getIndex(), record.hasMillis() ? OptionalLong.of(record.getMillis()) : OptionalLong.empty());
    }
}
