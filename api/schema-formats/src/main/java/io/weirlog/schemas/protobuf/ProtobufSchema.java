package io.weirlog.schemas.protobuf;

import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.weirlog.schemas.CellKind;
import io.weirlog.schemas.Incompatibility;
import io.weirlog.schemas.Leniency;
import io.weirlog.schemas.Meaning;
import io.weirlog.schemas.MessagePosition;
import io.weirlog.schemas.ParsedSchema;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Protobuf file, given as `.proto` text or as a `FileDescriptorProto` in Base64. Both forms have the same canonical
/// text, which therefore has neither comments nor the file's name. A descriptor counts as a text that writes out the
/// entries of its maps.
public final class ProtobufSchema implements ParsedSchema {
    /// Clients name a descriptor themselves, but some need a name to begin with.
    private static final String FILE_NAME = "default";

    private static final int MESSAGE_CHARS_MAX = 1_000;

    private final FileDescriptor file;
    private final List<FileDescriptor> files;
    private final String canonical;
    private final String normalized;
    private final Set<String> writtenOut;
    private final Optional<Abbreviation> abbreviation;
    private final Optional<String> novelty;
    private final Records records;
    private final Linker linker;
    private final Form form;
    /// Confluent's JavaScript client asks for this form in each lookup.
    private volatile @Nullable String serialized;

    /// The form in which a client sends a schema shows how it counts nested messages.
    private enum Form {
        /// The client counts either all entries of maps, or none.
        DESCRIPTOR,
        TEXT,
        /// Only Java writes the entries of maps out.
        TEXT_WITH_ENTRIES
    }

    private ProtobufSchema(FileDescriptor file, Linker linker, Form form)
            throws SchemaException, IOException, DescriptorValidationException {
        this.file = file;
        this.linker = linker;
        this.form = form == Form.TEXT && linker.writesEntriesOut(file) ? Form.TEXT_WITH_ENTRIES : form;
        this.files = Stream.concat(linker.imported().stream(), Stream.of(file)).toList();
        var options = linker.options(file);
        this.writtenOut = linker.entriesToKeep(file);
        this.canonical = Printer.print(file, options, writtenOut, false);
        var sorted = Printer.print(file, options, writtenOut, true);
        this.normalized = sorted.equals(canonical) ? canonical : sorted;
        this.abbreviation = writtenOut.isEmpty()
                ? Optional.empty()
                : Optional.of(new Abbreviation(Printer.print(file, options, Set.of(), false), form == Form.DESCRIPTOR));
        this.novelty = linker.novelty().map(ProtobufSchema::brief);
        var forJson = JsonNames.distinct(files);
        this.records = new Records(forJson.getLast(), forJson, writtenOut);
        // The stored text must pass the limits when it is parsed again.
        var _ = new ProtoText(canonical);
    }

    public static ParsedSchema parse(SchemaSource source) throws SchemaException {
        if (source.text().isBlank()) {
            throw new SchemaException("the schema is empty");
        }
        boolean isDescriptor = Linker.isDescriptor(source.text());
        var schema = parse(source.text(), source.references(), isDescriptor ? Form.DESCRIPTOR : Form.TEXT);
        // The canonical text is what is stored, so a descriptor or a text that breaks a rule must behave as that does.
        return isDescriptor || (schema.novelty.isPresent() && !schema.canonical.equals(source.text()))
                ? parse(schema.canonical, source.references(), schema.form)
                : schema;
    }

    private static ProtobufSchema parse(String text, List<SchemaSource.Reference> references, Form form)
            throws SchemaException {
        var linker = new Linker();
        for (var reference : references) {
            try {
                linker.addReference(reference.name(), reference.text());
            } catch (SchemaException | IOException | DescriptorValidationException | RuntimeException e) {
                throw refusal("the reference " + reference.name() + " is invalid: ", e);
            }
        }
        try {
            return new ProtobufSchema(linker.link(FILE_NAME, text), linker, form);
        } catch (SchemaException | IOException | DescriptorValidationException | RuntimeException e) {
            throw refusal("", e);
        }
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
    public Optional<String> novelty() {
        return novelty;
    }

    @Override
    public Optional<Abbreviation> abbreviation() {
        return abbreviation;
    }

    @Override
    public List<MessagePosition> positions() {
        return new MessageIndexes(file, writtenOut).positions();
    }

    @Override
    public List<String> disputedMessages() {
        return MessageIndexes.disputed(file);
    }

    @Override
    public List<String> disputedRecords() {
        var auxiliary = MessageIndexes.auxiliaryTypes(file);
        return disputedMessages().stream()
                .filter(name -> !auxiliary.contains(name))
                .toList();
    }

    @Override
    public Meaning meaning() throws SchemaException {
        try {
            return Meanings.of(file, linker, positions());
        } catch (IOException | RuntimeException e) {
            throw refusal("", e);
        }
    }

    /// Java counts the messages of its text, without the entries if it normalizes. It prints maps first wherever the
    /// author had them, so such a text says nothing about the indexes of a descriptor (ADR 88).
    @Override
    public Predicate<Meaning> matcher(boolean normalize) throws SchemaException {
        var own = meaning();
        var textIndexes = normalize
                ? Meanings.indexes(new MessageIndexes(file, Set.of()).positions(), MessagePosition::inText)
                : own.textIndexes();
        boolean byText = form != Form.DESCRIPTOR;
        boolean byDescriptor = form == Form.DESCRIPTOR || (form == Form.TEXT && !Meanings.hasMapsFirst(file));
        return stored -> stored.content().equals(own.content())
                && (!byText || stored.textIndexes().equals(textIndexes))
                && (!byDescriptor || stored.descriptorIndexes().equals(own.descriptorIndexes()));
    }

    @Override
    public Optional<String> serialized() {
        var known = serialized;
        if (known == null) {
            known = Base64.getEncoder().encodeToString(file.toProto().toByteArray());
            serialized = known;
        }
        return Optional.of(known);
    }

    @Override
    public List<Incompatibility> obstaclesToReading(ParsedSchema writer) throws SchemaException {
        return new Compatibility(files, ((ProtobufSchema) writer).files, false).obstacles();
    }

    @Override
    public List<Incompatibility> obstaclesToReadingLater(ParsedSchema writer) throws SchemaException {
        return new Compatibility(files, ((ProtobufSchema) writer).files, true).obstacles();
    }

    @Override
    public String decode(ByteBuffer payload, int charsMax) throws SchemaException {
        try {
            return records.decode(payload, charsMax);
        } catch (IOException | RuntimeException e) {
            throw refusal("the record cannot be decoded: ", e);
        }
    }

    @Override
    public String decodeInFull(ByteBuffer payload, int charsMax) throws SchemaException {
        try {
            return records.decodeInFull(payload, charsMax);
        } catch (IOException | RuntimeException e) {
            throw refusal("the record cannot be decoded: ", e);
        }
    }

    @Override
    public boolean hasFullForm() {
        return true;
    }

    @Override
    public Optional<String> messageOf(ByteBuffer payload) throws SchemaException {
        try {
            return Optional.of(records.messageOf(payload));
        } catch (IOException e) {
            throw refusal("the record cannot be decoded: ", e);
        }
    }

    @Override
    public boolean omitsFields(ByteBuffer payload) throws SchemaException {
        try {
            return records.parse(payload).hasUnknownFields();
        } catch (IOException | RuntimeException e) {
            throw refusal("the record cannot be decoded: ", e);
        }
    }

    @Override
    public byte[] encode(String json, Optional<String> message, Set<Leniency> allowed) throws SchemaException {
        try {
            return records.encode(json, message, allowed.contains(Leniency.ROUND_FRACTIONS));
        } catch (IOException | RuntimeException e) {
            throw refusal("the JSON cannot be encoded: ", e);
        }
    }

    @Override
    public Set<CellKind> cellKinds(Optional<String> field, Optional<String> message) {
        return records.cellKinds(field, message);
    }

    FileDescriptor descriptor() {
        return file;
    }

    /// The libraries report bad input with unchecked exceptions too, and quote it at any length.
    private static SchemaException refusal(String context, Exception cause) {
        var message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new SchemaException(brief(context + message), cause);
    }

    static String brief(String text) {
        return text.length() > MESSAGE_CHARS_MAX ? text.substring(0, MESSAGE_CHARS_MAX) + "…" : text;
    }
}
