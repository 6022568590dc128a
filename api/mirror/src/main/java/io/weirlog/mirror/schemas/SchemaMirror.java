package io.weirlog.mirror.schemas;

import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.storage.v1.MirrorSchemas;

/// Copies the changes of the source's registry. Its methods block. Thread-safe.
public final class SchemaMirror {
    public SchemaMirror(Site source, Site target) {}

    /// Returns when the target has each schema that the source had at the call, except in stopped subjects. Without a
    /// change it costs one call.
    public void copy() {}

    /// Works like [#copy], and returns the entry for a checkpoint.
    ///
    /// @param sourceState has the modes that a demoted source had before
    public MirrorSchemas checkpoint(MirrorState sourceState) {
        return MirrorSchemas.getDefaultInstance();
    }
}
