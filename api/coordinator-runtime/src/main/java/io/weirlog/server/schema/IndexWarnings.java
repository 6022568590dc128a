package io.weirlog.server.schema;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.schemas.MessagePosition;
import io.weirlog.v1.RegisterSchemaResponse;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaIncompatibility;
import io.weirlog.v1.SchemaType;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns a registration whose version has messages that clients number differently (ADR 87). It runs within a task of
/// [SchemaWork].
final class IndexWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(IndexWarnings.class);
    private static final int LOGGED_IDS_MAX = 1000;

    private final SchemaWork work;
    /// Serializers show no warnings, so the log gets them too. They register at each start, so it gets each only once.
    private final Cache<Integer, Boolean> logged =
            CacheBuilder.newBuilder().maximumSize(LOGGED_IDS_MAX).build();

    IndexWarnings(SchemaWork work) {
        this.work = work;
    }

    RegisterSchemaResponse addTo(RegisterSchemaResponse answer, ResolvedSchema sent) {
        var version = answer.getVersion();
        var messages = disputed(version.getSchema(), sent);
        if (messages.isEmpty()) {
            return answer;
        }
        var detail = MessagePosition.disagreement(messages);
        var text = "in version %d of the subject '%s', %s, so they may misread whole records of such a type. %s"
                .formatted(version.getVersion(), version.getSubject(), detail, MessagePosition.REMEDY);
        if (logged.asMap().putIfAbsent(version.getId(), true) == null) {
            LOG.warn("{}", text);
        }
        return answer.toBuilder()
                .addWarnings(SchemaIncompatibility.newBuilder()
                        .setVersion(version.getVersion())
                        .setPath(messages.getFirst())
                        .setRule("MESSAGE_INDEX_AMBIGUOUS")
                        .setDetail(detail)
                        .setMessage(text))
                .build();
    }

    /// Readers count in the stored text, which may have another form than the one that was sent.
    private List<String> disputed(SchemaDefinition stored, ResolvedSchema sent) {
        // Most schemas have no map, and need no second parse.
        if (stored.getType() != SchemaType.SCHEMA_TYPE_PROTOBUF
                || !stored.getText().contains("map<")) {
            return List.of();
        }
        try {
            return MessagePosition.disputed(
                    work.parse(stored, sent.dependencies()).positions());
        } catch (SchemaRefusal _) {
            // An import stores even a text that the parser refuses.
            return List.of();
        }
    }
}
