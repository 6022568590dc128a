package io.weirlog.metadata.core;

import io.weirlog.common.Invariant;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/// Caches the replies to recent requests, so that a retry gets the original reply. A reply expires after
/// [MetadataLimits#REQUEST_WINDOW_ENTRIES] log entries, because the log index is the only clock that all voters share.
public final class RequestLog {
    /// @param index the index of the log entry that was answered
    /// @param subject what the request was about ([RequestSubject]); empty if it was answered before
    ///     [Feature#REQUESTS_ARE_TOLD_APART]
    public record Answer(RequestId requestId, long index, MetadataReply reply, OptionalInt subject) {
        /// Returns the cached reply, or a rejection if `command` reuses the id for a different request.
        MetadataReply to(MetadataCommand command) {
            return subject.isEmpty() || subject.getAsInt() == RequestSubject.of(command)
                    ? reply
                    : new MetadataReply.Rejected(
                            RejectReason.REQUEST_ID_REUSED,
                            "another request was made under this request_id: draw a new one for each request, and use it again only to repeat that request");
        }
    }

    static final RequestLog EMPTY = new RequestLog(TreePMap.empty(), HashTreePMap.empty());

    private final TreePMap<Long, Answer> byIndex;
    private final HashPMap<RequestId, Answer> byRequest;

    private RequestLog(TreePMap<Long, Answer> byIndex, HashPMap<RequestId, Answer> byRequest) {
        this.byIndex = byIndex;
        this.byRequest = byRequest;
    }

    /// Also tries the id without its owner: the first attempt may predate [Feature#REQUEST_IDS_PER_USER] or the login.
    Optional<Answer> find(RequestId requestId) {
        return Optional.ofNullable(byRequest.get(requestId))
                .or(() -> Optional.ofNullable(byRequest.get(requestId.withoutOwner())));
    }

    RequestLog plus(Answer answer) {
        Invariant.check(
                byIndex.isEmpty() || byIndex.lastKey() < answer.index(),
                "M2: answers out of order at %s",
                answer.index());
        Invariant.check(!byRequest.containsKey(answer.requestId()), "request %s answered twice", answer.requestId());
        return new RequestLog(byIndex.plus(answer.index(), answer), byRequest.plus(answer.requestId(), answer));
    }

    /// Returns a copy without the answers that are out of the window at `index`.
    RequestLog expiredAt(long index) {
        var log = this;
        while (!log.byIndex.isEmpty() && index - log.byIndex.firstKey() >= MetadataLimits.REQUEST_WINDOW_ENTRIES) {
            var oldest = log.byIndex.firstEntry().getValue();
            log = new RequestLog(log.byIndex.minusFirstEntry(), log.byRequest.minus(oldest.requestId()));
        }
        return log;
    }

    /// Returns the answers in log order.
    public Collection<Answer> answers() {
        return byIndex.values();
    }
}
