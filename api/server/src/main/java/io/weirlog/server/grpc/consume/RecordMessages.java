package io.weirlog.server.grpc.consume;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import io.weirlog.record.RecordReader;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.ConsumedRecordList;
import io.weirlog.v1.Header;
import io.weirlog.wire.Payload;

/// Collects plain records: one protobuf message for each.
final class RecordMessages implements RecordSink {
    private final ConsumedRecordList.Builder records = ConsumedRecordList.newBuilder();

    @Override
    public void add(RecordReader record) {
        var message = ConsumedRecord.newBuilder()
                .setOffset(record.offset())
                .setTimestamp(ProtoTimes.timestamp(record.timestampMillis()));
        var key = record.keyCopy();
        if (key != null) {
            message.setKey(unsafeWrap(key));
        }
        var value = record.valueCopy();
        if (value != null) {
            message.setValue(unsafeWrap(value));
        }
        for (var stored : record.headers()) {
            var header = Header.newBuilder().setKey(stored.key());
            var bytes = stored.value();
            if (bytes != null) {
                header.setValue(unsafeWrap(bytes));
            }
            message.addHeaders(header);
        }
        records.addRecords(message);
    }

    @Override
    public void clear() {
        records.clear();
    }

    ConsumedRecordList list() {
        return records.build();
    }

    @Override
    public Payload writeTo(Batch.Builder batch) {
        var list = list();
        batch.setRecords(list).setCreditBytes(list.getSerializedSize());
        return Payload.NONE;
    }

    @Override
    public void close() {}
}
