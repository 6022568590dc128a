/// Background validation of all logs. Begin with [Scrubber], which has a [DirectoryScrubber] for each data directory.
@NullMarked
package io.weirlog.replication.scrub;

import org.jspecify.annotations.NullMarked;
