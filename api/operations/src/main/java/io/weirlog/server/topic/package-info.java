/// Delays or refuses the changes of topics that would lose records. Begin with [ArchiveWaits] and [LastGoodCopies].
@NullMarked
package io.weirlog.server.topic;

import org.jspecify.annotations.NullMarked;
