/// Delays or refuses the changes of topics that would lose records, or counts these. Begin with [ArchiveWaits],
/// [LastGoodCopies] and [DeletionEstimates]. [GrowthSpread] places the replicas that many topics gain at once.
@NullMarked
package io.weirlog.server.topic;

import org.jspecify.annotations.NullMarked;
