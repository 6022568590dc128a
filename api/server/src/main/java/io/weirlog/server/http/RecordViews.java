package io.weirlog.server.http;

import io.grpc.Channel;
import io.weirlog.common.SafeText;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.schema.SchemaCache;
import io.weirlog.wire.MirrorMark;

/// Chooses the view for one request. Every route that returns records gets it here, so no parameter avoids the masks.
///
/// @param services a channel that carries the client's identity
record RecordViews(Channel services, Masks masks, SchemaCache schemas, HttpMemory.Account memory) {
    RecordView ofTopic(String topic, Query query) throws HttpRefusal {
        var view = switch (query.text("decode").orElse("none")) {
            case "none" -> raw();
            case "json" ->
                decoded(topic, searchesText(query) ? DecodingView.Form.SEARCHED_IN_FULL : DecodingView.Form.PLAIN);
            case "full" -> decoded(topic, DecodingView.Form.FULL);
            default ->
                throw HttpRefusal.of("'decode' must be none, json or full, not "
                        + SafeText.quoted(query.text("decode").orElseThrow()));
        };
        // The values of these topics enclose the records of other topics.
        return (topic.equals(InternalTopics.DELAYED) || topic.equals(MirrorMark.STATE_TOPIC))
                        && !masks.fields().isEmpty()
                ? stored -> new ShownRecord(
                        stored.toBuilder().setValue(Masks.MASK_BYTES).build())
                : view;
    }

    private static boolean searchesText(Query query) {
        return query.text("key").isPresent() || query.text("value").isPresent();
    }

    RecordView raw() {
        return masks.fields().isEmpty() || !schemas.hasRegistry()
                ? stored -> new ShownRecord(masks.of(stored))
                : new RawView(schemas, masks, memory::take);
    }

    /// Lookups have their own charge. A shared one would give back the memory of the fetch that is being decoded.
    private RecordView decoded(String topic, DecodingView.Form form) {
        var charged = ChargedResponses.of(services, memory);
        return new DecodingView(
                SchemaLookups.ofClient(charged, schemas), new KeySchemas(charged, topic), form, masks, memory::take);
    }
}
