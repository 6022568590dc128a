package io.weirlog.server.http;

import com.google.gson.JsonObject;
import io.weirlog.v1.ConsumedRecord;

/// Turns stored records into those that one request may show and search.
interface RecordView {
    ShownRecord of(ConsumedRecord stored);

    /// Returns whether a small record may take much time or memory.
    default boolean decodes() {
        return false;
    }

    /// Returns the time that decoding has taken so far, with the lookups of schemas.
    default long decodingNanos() {
        return 0;
    }

    /// Adds notes about all records so far to an answer.
    default void annotate(JsonObject frame) {}
}
