package io.weirlog.server.grpc.admin;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.Explanation;
import io.weirlog.server.explain.Severities;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.Finding;

/// Converts explanations to protobuf.
final class ExplainTranslation {
    private ExplainTranslation() {}

    static ExplainResponse message(Explanation explanation, long metadataIndex) {
        var response = ExplainResponse.newBuilder()
                .setSummary(explanation.summary())
                .setLeftOut(explanation.leftOut())
                .setMetadataIndex(metadataIndex);
        for (var root : explanation.roots()) {
            int index = response.getFindingsCount();
            response.addFindings(message(root.finding()).setSeverity(root.severity()));
            for (var consequence : root.consequences()) {
                response.addFindings(message(consequence)
                        .setSeverity(Severities.of(consequence))
                        .setCausedBy(index));
            }
        }
        return response.build();
    }

    private static Finding.Builder message(io.weirlog.server.explain.finding.Finding finding) {
        var telling = FindingTexts.of(finding);
        var message = Finding.newBuilder()
                .setKind(telling.kind())
                .setWhat(telling.what())
                .setCause(telling.cause())
                .setRemedy(telling.remedy())
                .addAllCommands(telling.commands())
                .putAllCommandWarnings(telling.warnings())
                .putAllAbout(telling.about());
        finding.since()
                .ifPresent(since ->
                        message.setSince(ProtoTimes.timestamp(since.at())).setSinceEarlier(since.orEarlier()));
        return message;
    }
}
