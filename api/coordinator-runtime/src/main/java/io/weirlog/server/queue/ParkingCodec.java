package io.weirlog.server.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.common.TopicId;
import io.weirlog.coordinator.queue.Growth;
import io.weirlog.coordinator.queue.OffsetSet;
import io.weirlog.coordinator.queue.Page;
import io.weirlog.coordinator.queue.QueueRecord;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.storage.v1.QueueGrowthRecord;
import io.weirlog.storage.v1.QueueKeyRecord;
import io.weirlog.storage.v1.QueuePageRecord;
import java.util.Optional;

/// Encodes pages and growths for [QueueRecordCodec].
final class ParkingCodec {
    private ParkingCodec() {}

    static ByteString value(Page page) {
        return QueuePageRecord.newBuilder()
                .setFirst(SlotCodec.value(page.first()))
                .setSequence(page.sequence())
                .setOffsets(ByteString.copyFrom(page.offsets().toBytes()))
                .build()
                .toByteString();
    }

    static ByteString value(Growth growth) {
        return QueueGrowthRecord.newBuilder()
                .setPartitionsBefore(growth.partitionsBefore())
                .setUntilTimeMillis(growth.untilWallMillis())
                .build()
                .toByteString();
    }

    static QueueRecord page(QueueKeyRecord key, Optional<ByteString> value)
            throws MalformedRecordException, InvalidProtocolBufferException {
        if (value.isEmpty()) {
            return new QueueRecord.PageFreed(key.getQueue(), key.getPage());
        }
        var record = QueuePageRecord.parseFrom(value.get());
        var offsets = OffsetSet.parse(record.getOffsets().toByteArray());
        return new QueueRecord.PageChanged(
                key.getQueue(),
                new Page(SlotCodec.slot(key.getPage(), record.getFirst()), record.getSequence(), offsets));
    }

    static QueueRecord growth(QueueKeyRecord key, Optional<ByteString> value)
            throws MalformedRecordException, InvalidProtocolBufferException {
        var topic = new TopicId(SlotCodec.uuid(key.getGrownTopicId()));
        if (value.isEmpty()) {
            return new QueueRecord.GrowthEnded(key.getQueue(), topic);
        }
        var record = QueueGrowthRecord.parseFrom(value.get());
        return new QueueRecord.GrowthChanged(
                key.getQueue(), topic, new Growth(record.getPartitionsBefore(), record.getUntilTimeMillis()));
    }
}
