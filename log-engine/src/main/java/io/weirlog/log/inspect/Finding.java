package io.weirlog.log.inspect;

import java.nio.file.Path;

/// A problem found in one of a log's files.
///
/// @param position the byte of the file at which it begins
public record Finding(Path file, long position, String problem) {}
