package io.weirlog.testing;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.archive.ArchivedObject;
import io.weirlog.log.archive.Loss;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Collects into lists what the archive's readers report one by one.
public final class Archives {
    private Archives() {}

    /// Returns all objects that end after `from`, in order.
    public static List<ArchivedObject> objectsFrom(Manifest manifest, Offset from, Manifest.Source source)
            throws IOException {
        var objects = new ArrayList<ArchivedObject>();
        manifest.forEachObject(from, source, objects::add);
        return objects;
    }

    public static List<Loss> losses(ObjectStore store, ArchiveHead head, ArchiveCheck.Depth depth) throws IOException {
        var losses = new ArrayList<Loss>();
        new ArchiveCheck(store, depth, losses::add).run(head);
        return losses;
    }
}
