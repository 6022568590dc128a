/// Delays or refuses the changes of topics that would lose records, or counts these. Begin with [ArchiveWaits],
/// [LastGoodCopies] and [DeletionEstimates].
@NullMarked
package io.weirlog.server.topic;

import org.jspecify.annotations.NullMarked;
