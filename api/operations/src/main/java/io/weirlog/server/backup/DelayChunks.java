package io.weirlog.server.backup;

import io.weirlog.log.archive.Loss;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.storage.v1.CheckpointChunk;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.CopiedParcels;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/// The objects of a backup that hold delayed records. Each is a `CopiedParcels`, whose size and checksum are in the
/// checkpoints that name it. Its name has the form of a checkpoint's. Every method blocks.
public record DelayChunks(BackupFolder backup) {
    private String folder() {
        return backup.name() + "/delayed/";
    }

    /// @param parcels at least one, in the order of their offsets
    CheckpointChunk put(List<CopiedParcel> parcels, long metadataIndex, long nowMillis) throws IOException {
        var bytes = CopiedParcels.newBuilder().addAllParcels(parcels).build().toByteArray();
        var key = folder()
                + CheckpointKey.name(
                        metadataIndex, nowMillis, ThreadLocalRandom.current().nextInt());
        backup.store().put(key, ObjectStore.Body.of(bytes));
        return CheckpointChunk.newBuilder()
                .setKey(key)
                .setStart(parcels.stream()
                        .mapToLong(CopiedParcel::getOffset)
                        .min()
                        .orElseThrow())
                .setEnd(parcels.stream()
                                .mapToLong(CopiedParcel::getOffset)
                                .max()
                                .orElseThrow()
                        + 1)
                .setSizeBytes(bytes.length)
                .setCrc(crc(bytes))
                .build();
    }

    /// Returns empty if the object is missing or damaged.
    public Optional<List<CopiedParcel>> read(CheckpointChunk chunk) throws IOException {
        try {
            var bytes = backup.store().read(chunk.getKey(), 0, chunk.getSizeBytes());
            return crc(bytes) == chunk.getCrc()
                    ? Optional.of(CopiedParcels.parseFrom(bytes).getParcelsList())
                    : Optional.empty();
        } catch (StoreException e) {
            if (!Loss.isCause(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    public static List<CheckpointChunk> of(CheckpointDelays delays) {
        return delays.getStepsList().stream()
                .flatMap(step -> step.getChunksList().stream())
                .toList();
    }

    /// Returns those of the chunks that the store does not list with their size.
    public Set<CheckpointChunk> unlisted(List<CheckpointChunk> chunks) throws IOException {
        var sizes = chunks.isEmpty() ? Map.<String, Long>of() : sizes();
        return chunks.stream()
                .filter(chunk -> sizes.getOrDefault(chunk.getKey(), 0L) != chunk.getSizeBytes())
                .collect(Collectors.toSet());
    }

    private Map<String, Long> sizes() throws IOException {
        var sizes = new TreeMap<String, Long>();
        backup.store()
                .forEachPage(folder(), page -> page.objects().forEach(one -> sizes.put(one.key(), one.sizeBytes())));
        return sizes;
    }

    /// Deletes the objects that no checkpoint names. Those after the `floor` stay, because their checkpoint may still
    /// be on its way.
    public void sweep(CheckpointKey floor) throws IOException {
        var unused = new TreeSet<String>();
        sizes().keySet().stream()
                .flatMap(text -> CheckpointKey.parse(text).stream())
                .filter(key -> key.index() <= floor.index() && key.millis() < floor.millis())
                .forEach(key -> unused.add(key.text()));
        for (var key : unused.isEmpty() ? List.<CheckpointKey>of() : backup.checkpoints()) {
            var checkpoint = backup.read(key, _ -> {});
            if (checkpoint.isEmpty() && backup.checkpoints().contains(key)) {
                // The next read of a damaged checkpoint may succeed. It expires like any other.
                return;
            }
            checkpoint.ifPresent(one -> of(one.body().getDelays()).forEach(chunk -> unused.remove(chunk.getKey())));
            if (unused.isEmpty()) {
                return;
            }
        }
        for (var key : unused) {
            backup.store().delete(key);
        }
    }

    void deleteAll() throws IOException {
        for (var key : sizes().keySet()) {
            backup.store().delete(key);
        }
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
