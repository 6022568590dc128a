package io.weirlog.server;

import io.grpc.Status;
import io.weirlog.common.Offset;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.MirrorMark;
import io.weirlog.wire.Problems;
import java.util.Map;
import java.util.Optional;

/// The errors of a cluster that is not the primary, and of topics that have the config `mirror`.
public final class MirrorProblems {
    /// The key of a sealed partition's log end in the metadata of a problem.
    public static final String SEALED_END_OFFSET = "sealed_end_offset";

    private MirrorProblems() {}

    /// Explains why a topic with this mark is closed.
    public static String whyClosed(MirrorMark.State state) {
        return switch (state) {
            case COPY -> "this cluster is a standby: write to the primary, or run weirlog mirror promote";
            case DEMOTED -> "this cluster is demoted: write to the primary, or run weirlog mirror promote --force";
            case PROMOTED ->
                "this cluster is a standby whose promotion has not ended: wait, or repeat weirlog mirror promote";
        };
    }

    /// Returns the refusal of an ordinary writer.
    public static Problem closed(SiteImage site, String topic, MirrorMark.State state) {
        var what = "topic '" + topic + "' is closed to writers";
        var problem = site.role() == SiteImage.Role.PRIMARY
                ? notPrimary(what + ", because " + whyClosed(state))
                : notPrimary(site, what);
        return problem.toBuilder()
                .putMetadata("topic", topic)
                .putMetadata("config", TopicConfigs.IMPORTING)
                .build();
    }

    /// @param what says what the cluster refuses, such as "no job is handed out"
    public static Problem notPrimary(SiteImage site, String what) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                what + ", because " + site.whyNotPrimary(),
                Map.of("not_primary", "true", "term", Long.toString(site.term()), "primary", site.primary()));
    }

    public static Problem notPrimary(String message) {
        return violation(message, Map.of(Problems.NOT_PRIMARY_KEY, "true"));
    }

    /// Returns the refusal of an imported batch.
    public static Problem sealed(String topic, Offset logEnd) {
        return violation(
                "topic '" + topic + "' takes no imported batches, because weirlog mirror has demoted or promoted it",
                Map.of("topic", topic, "config", TopicConfigs.MIRROR, SEALED_END_OFFSET, logEnd.toString()));
    }

    /// Returns the refusal of a request whose `if_mirror` does not hold in these metadata.
    ///
    /// @param expected the marks by the names of their topics
    public static Optional<Problem> mismatch(MetadataImage image, Map<String, String> expected) {
        for (var one : expected.entrySet()) {
            var configs = image.topic(one.getKey()).map(TopicImage::configs).orElse(Map.of());
            var topic = ServerProblems.shortened(one.getKey());
            var message = TopicConfigs.mirrorMismatch(topic, configs, one.getValue());
            if (message.isPresent()) {
                return Optional.of(mismatch(topic, message.get()));
            }
        }
        return Optional.empty();
    }

    public static Problem mismatch(String topic, String message) {
        return violation(message, Map.of("topic", topic, "config", TopicConfigs.MIRROR));
    }

    private static Problem violation(String message, Map<String, String> metadata) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_POLICY_VIOLATION, message, metadata);
    }

    /// Returns an error if a request was admitted on the other side of a rehearsal's start or end (Y13). Its client
    /// repeats it, and is then checked again.
    public static Optional<Problem> rehearsalChanged(MetadataImage image, boolean wasRehearsing) {
        return image.isRehearsing() == wasRehearsing
                ? Optional.empty()
                : Optional.of(ServerProblems.unavailable(
                        ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                        "a rehearsal has just begun or ended: try again"));
    }
}
