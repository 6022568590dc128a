/// Runs the group machines on `__offsets`, for every protocol. Begin with [GroupKind]. [GroupRecordCodec] defines the
/// stored records, and [LocalGroups] is the entry for protocols whose clients find the coordinator themselves.
/// [GroupRpcs] defines the calls to coordinators on any broker, and [GroupLags] measures the lag.
///
/// Members, assignments and epochs that change together are written as one batch. Offsets do not depend on each other,
/// so a large commit is split into several batches.
@NullMarked
package io.weirlog.server.group;

import org.jspecify.annotations.NullMarked;
