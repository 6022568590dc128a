package io.weirlog.metadata.codec;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.MetadataCommand.RecordGeneration;
import io.weirlog.metadata.command.MetadataEvent.GenerationsChanged;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.storage.v1.BrokerGenerationsRecord;
import io.weirlog.storage.v1.GenerationRecord;
import io.weirlog.storage.v1.RecordGenerationRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Encodes the generations of data directories for commands, events and snapshots.
final class GenerationCodec {
    private GenerationCodec() {}

    static RecordGenerationRecord encoded(RecordGeneration command) {
        return RecordGenerationRecord.newBuilder()
                .setBrokerId(command.brokerId().value())
                .setBrokerEpoch(command.epoch().value())
                .setGeneration(record(command.directory(), command.generation()))
                .build();
    }

    static RecordGeneration decoded(RequestId requestId, RecordGenerationRecord record)
            throws MalformedRecordException {
        return new RecordGeneration(
                requestId,
                Fields.brokerId(record.getBrokerId()),
                Fields.brokerEpoch(record.getBrokerEpoch()),
                Fields.uuid(record.getGeneration().getDirectory()),
                record.getGeneration().getGeneration());
    }

    static BrokerGenerationsRecord encoded(BrokerId broker, Map<UUID, Long> generations) {
        return BrokerGenerationsRecord.newBuilder()
                .setBrokerId(broker.value())
                .addAllGenerations(records(generations))
                .build();
    }

    static GenerationsChanged decoded(BrokerGenerationsRecord record) throws MalformedRecordException {
        return new GenerationsChanged(Fields.brokerId(record.getBrokerId()), generations(record.getGenerationsList()));
    }

    static List<GenerationRecord> records(Map<UUID, Long> generations) {
        return new TreeMap<>(generations)
                .entrySet().stream()
                        .map(entry -> record(entry.getKey(), entry.getValue()))
                        .toList();
    }

    static Map<UUID, Long> generations(List<GenerationRecord> records) throws MalformedRecordException {
        var generations = new TreeMap<UUID, Long>();
        for (var record : records) {
            generations.put(Fields.uuid(record.getDirectory()), record.getGeneration());
        }
        return generations;
    }

    private static GenerationRecord record(UUID directory, long generation) {
        return GenerationRecord.newBuilder()
                .setDirectory(Fields.bytes(directory))
                .setGeneration(generation)
                .build();
    }
}
