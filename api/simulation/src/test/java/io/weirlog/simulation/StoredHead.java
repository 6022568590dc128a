package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.ArchiveHead;
import io.weirlog.fixture.Archives;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ObjectReader;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.partition.AbortedBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The objects that a head names.
///
/// @param keys of the manifest, its pages and its objects
record StoredHead(Manifest manifest, List<ArchivedObject> objects, List<String> keys) {
    interface BatchVisitor {
        void visit(RecordBatch batch, boolean isAborted);
    }

    static StoredHead read(ObjectStore store, ArchiveHead head) {
        var keys = new ArrayList<String>();
        Manifest.Source source = key -> {
            keys.add(key);
            return Manifest.Source.of(store).read(key);
        };
        try {
            var manifest = head.manifestKey().isPresent()
                    ? source.read(head.manifestKey().get())
                    : Manifest.EMPTY;
            var objects = Archives.objectsFrom(manifest, head.start(), source);
            objects.stream().filter(object -> !object.isGap()).forEach(object -> keys.add(object.key()));
            return new StoredHead(manifest, objects, keys);
        } catch (IOException e) {
            throw new ClusterOracle.Violation("A3, A4: " + head + " cannot be read: " + e.getMessage());
        }
    }

    static void forEachBatch(ObjectStore store, ArchivedObject object, BatchVisitor visitor) {
        try {
            var reader = ObjectReader.open(store, object);
            var aborted = AbortedBatches.ofLog(reader.footer().aborted());
            for (var block : reader.footer().blocks()) {
                var bytes = reader.read(block);
                for (var at = 0;
                        at < bytes.limit();
                        at += RecordBatch.at(bytes, at).sizeBytes()) {
                    var batch = RecordBatch.at(bytes, at);
                    check(batch.crcIsValid(), "A1: %s has a damaged batch", object);
                    visitor.visit(batch, aborted.has(batch));
                }
            }
        } catch (IOException e) {
            throw new ClusterOracle.Violation("A3, A4: " + object + " cannot be read: " + e.getMessage());
        }
    }
}
