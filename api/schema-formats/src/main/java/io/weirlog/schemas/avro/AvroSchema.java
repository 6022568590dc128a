package io.weirlog.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weirlog.schemas.Incompatibility;
import io.weirlog.schemas.Leniency;
import io.weirlog.schemas.Meaning;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaLimits;
import io.weirlog.schemas.SchemaSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// An Avro schema. Its canonical text has the form that Avro's library prints, with referenced types as names.
public final class AvroSchema implements ParsedSchema {
    private final Types types;
    private final String canonical;
    private final String normalized;
    private final Meaning meaning;

    private AvroSchema(Types types, JsonNode text, Map<String, ObjectNode> texts) throws SchemaException {
        this.types = types;
        meaning = Meaning.of(SchemaFormat.AVRO, FlatForm.of(types, text, texts));
        canonical = text.toString();
        normalized = AvroJson.normalized(text).toString();
        // Either text may be stored, and must parse again.
        SchemaSource.of(canonical).checkSize();
        SchemaSource.of(normalized).checkSize();
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(canonical)) {
            throw new SchemaException("the schema contains half of a surrogate pair");
        }
    }

    public static ParsedSchema parse(SchemaSource source) throws SchemaException {
        var parser = new TypeParser();
        for (var reference : source.references()) {
            try {
                parser.parse(reference.text());
            } catch (SchemaException e) {
                throw new SchemaException("reference " + Refusal.quote(reference.name()) + ": " + e.getMessage(), e);
            }
        }
        var root = parser.parse(source.text());
        return new AvroSchema(new Types(root.schema(), parser.named(), parser.defaults()), root.text(), parser.texts());
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return normalized;
    }

    @Override
    public Meaning meaning() {
        return meaning;
    }

    @Override
    public List<Incompatibility> obstaclesToReading(ParsedSchema writer) throws SchemaException {
        return new Resolution(types, ((AvroSchema) writer).types).obstacles();
    }

    @Override
    public String decode(ByteBuffer payload, int charsMax) throws SchemaException {
        try {
            return new RecordDecoder(types, payload, Math.min(charsMax, SchemaLimits.JSON_CHARS_MAX)).decode();
        } catch (Refusal e) {
            throw e.at(types.rootName());
        }
    }

    @Override
    public byte[] encode(String json, Optional<String> message, Set<Leniency> allowed) throws SchemaException {
        if (message.isPresent()) {
            throw new SchemaException("only Protobuf schemas have messages, and this schema is Avro");
        }
        try {
            return new RecordEncoder(types).encode(AvroJson.record(json), allowed.contains(Leniency.ROUND_FRACTIONS));
        } catch (Refusal e) {
            throw e.at(types.rootName());
        }
    }
}
