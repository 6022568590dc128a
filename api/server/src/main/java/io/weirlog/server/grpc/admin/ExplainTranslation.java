package io.weirlog.server.grpc.admin;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.explain.Explanation;
import io.weirlog.server.explain.Words;
import io.weirlog.v1.ExplainResponse;
import io.weirlog.v1.Finding;

/// Explanations as messages.
final class ExplainTranslation {
    private ExplainTranslation() {}

    static ExplainResponse message(Explanation explanation, long metadataIndex) {
        return ExplainResponse.newBuilder()
                .setSummary(explanation.summary())
                .addAllFindings(explanation.findings().stream()
                        .map(ExplainTranslation::message)
                        .toList())
                .setLeftOut(explanation.leftOut())
                .setMetadataIndex(metadataIndex)
                .build();
    }

    private static Finding message(io.weirlog.server.explain.Finding finding) {
        var telling = Words.of(finding);
        var message = Finding.newBuilder()
                .setKind(telling.kind())
                .setWhat(telling.what())
                .setCause(telling.cause())
                .setRemedy(telling.remedy())
                .addAllCommands(telling.commands())
                .putAllAbout(telling.about());
        finding.since()
                .ifPresent(since ->
                        message.setSince(ProtoTimes.timestamp(since.at())).setSinceEarlier(since.orEarlier()));
        return message.build();
    }
}
