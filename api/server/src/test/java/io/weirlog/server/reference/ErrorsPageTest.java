package io.weirlog.server.reference;

import static io.weirlog.fixture.GeneratedPage.cell;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.Status;
import io.weirlog.coordinator.schemas.SchemaRefusal;
import io.weirlog.fixture.GeneratedPage;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.RecordEncoder;
import io.weirlog.server.reference.Contract.Place;
import io.weirlog.server.schema.SchemaProblems;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `docs/reference/errors.md` has each [ErrorReason] with its comment and its status codes.
/// `-Dweirlog.pages.rewrite=true` writes it anew.
class ErrorsPageTest {
    private static final Pattern COMMENT =
            Pattern.compile("(?<meaning>.+) Remedy: (?<remedy>.+?)(?: metadata(?:, (?<when>[a-z ]+))?: (?<keys>.+))?");

    /// The product has no table of codes: each place that builds a problem names the code before the reason.
    private static final Pattern CODE_AND_REASON = Pattern.compile(
            "(?:Code\\.(?<code>[A-Z_]+),|unavailable\\()\\s*(?:ErrorReason\\.)?(?<reason>ERROR_REASON_[A-Z_]+)");

    private final Map<ErrorReason, Set<String>> codes = new EnumMap<>(ErrorReason.class);

    @Test
    void itIsWhatTheContractAndTheBrokerSay(@TempDir Path folder) throws IOException, InterruptedException {
        findCodesInSources();
        findComputedCodes();
        var common = Contract.read(folder).stream()
                .filter(file -> file.getName()
                        .equals(ErrorReason.getDescriptor().getFile().getName()))
                .findFirst()
                .orElseThrow();
        var index = ErrorReason.getDescriptor().getIndex();
        var place = Place.of(common).child(FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER, index);
        var rows = new TreeMap<String, String>();
        for (var value : ErrorReason.getDescriptor().getValues()) {
            var reason = ErrorReason.valueOf(value);
            var comment = place.child(EnumDescriptorProto.VALUE_FIELD_NUMBER, value.getIndex());
            rows.put(Problems.name(reason), row(reason, cell(comment.comment())));
        }
        GeneratedPage.assertCurrent(
                "errors.md",
                "## Reasons\n\n| Reason | Status code | Meaning | What a client should do | Metadata |\n"
                        + "|---|---|---|---|---|\n" + String.join("", rows.values()));
    }

    private String row(ErrorReason reason, String comment) {
        var parts = COMMENT.matcher(comment);
        assertTrue(parts.matches(), () -> reason + " needs a comment with its meaning, and then `Remedy: ...`");
        var found = codes.getOrDefault(reason, Set.of());
        var isSent = reason != ErrorReason.ERROR_REASON_UNSPECIFIED;
        assertTrue(!isSent || !found.isEmpty(), () -> "no status code was found for " + reason);
        var keys =
                parts.group("keys") == null ? "" : parts.group("keys").replaceAll("(?<=^|[,:] )\\w+(?=[,;]|$)", "`$0`");
        return "| `%s` | %s | %s | %s | %s |\n"
                .formatted(
                        Problems.name(reason),
                        isSent
                                ? found.stream().map(code -> "`" + code + "`").collect(Collectors.joining(" or "))
                                : "any",
                        parts.group("meaning"),
                        parts.group("remedy"),
                        parts.group("when") == null ? keys : keys + ", " + parts.group("when"));
    }

    private void findCodesInSources() throws IOException {
        for (var module : List.of("broker-core", "coordinator-runtime", "operations", "server")) {
            try (var files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (var source :
                        files.filter(file -> file.toString().endsWith(".java")).toList()) {
                    for (var found : CODE_AND_REASON
                            .matcher(Files.readString(source))
                            .results()
                            .toList()) {
                        var code = found.group("code") == null ? "UNAVAILABLE" : found.group("code");
                        add(ErrorReason.valueOf(found.group("reason")), Status.Code.valueOf(code));
                    }
                }
            }
        }
    }

    /// Calls the methods that compute a reason or a code.
    private void findComputedCodes() {
        for (var fault : BatchCheckResult.Reason.values()) {
            add(ServerProblems.invalidBatch(new BatchCheckResult.Invalid(fault, "", List.of())));
        }
        for (var error : SchemaRefusal.Reason.values()) {
            add(SchemaProblems.of(new SchemaRefusal(error, "")));
        }
        add(RecordEncoder.tooLarge(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, "", 2, 1));
    }

    private void add(Problem problem) {
        add(problem.getReason(), Status.fromCodeValue(problem.getCode()).getCode());
    }

    private void add(ErrorReason reason, Status.Code code) {
        codes.computeIfAbsent(reason, _ -> new TreeSet<>()).add(code.name());
    }
}
