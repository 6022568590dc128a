/// Copies logs to the object store, and deletes the objects that are no longer needed. Begin with [UploadMachine],
/// which [ArchiveUploader] runs for each partition, and with [ArchiveSweeper].
@NullMarked
package io.weirlog.server.archive;

import org.jspecify.annotations.NullMarked;
