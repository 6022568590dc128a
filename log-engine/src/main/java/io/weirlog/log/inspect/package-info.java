/// Reads and verifies the files of logs that are not open; it never writes. Begin with [LogFiles] and [LogVerifier].
@NullMarked
package io.weirlog.log.inspect;

import org.jspecify.annotations.NullMarked;
