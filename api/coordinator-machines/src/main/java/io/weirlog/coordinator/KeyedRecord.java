package io.weirlog.coordinator;

import com.google.protobuf.ByteString;
import java.util.Optional;

/// A record of a compacted topic: the latest one of its key counts.
///
/// @param value empty for a tombstone
public record KeyedRecord(ByteString key, Optional<ByteString> value) {}
