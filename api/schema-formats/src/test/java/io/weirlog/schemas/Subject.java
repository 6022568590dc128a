package io.weirlog.schemas;

import io.weirlog.schemas.parser.SchemaParser;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Stores versions and looks them up by meaning, as a broker does. Versions count from 0.
public final class Subject {
    private final SchemaFormat format;
    private final List<SchemaSource> stored = new ArrayList<>();
    private final List<Meaning> meanings = new ArrayList<>();

    public Subject(SchemaFormat format) {
        this.format = format;
    }

    public int add(SchemaSource source) throws SchemaException {
        var version = new SchemaSource(SchemaParser.parse(format, source).canonical(), source.references());
        meanings.add(SchemaParser.parse(format, version).meaning());
        stored.add(version);
        return stored.size() - 1;
    }

    public SchemaSource fetch(int version) {
        return stored.get(version);
    }

    /// Returns all versions that match.
    public List<Integer> lookUp(SchemaSource source) throws SchemaException {
        var matcher = SchemaParser.parse(format, source).matcher(false);
        return IntStream.range(0, meanings.size())
                .filter(version -> matcher.test(meanings.get(version)))
                .boxed()
                .toList();
    }
}
