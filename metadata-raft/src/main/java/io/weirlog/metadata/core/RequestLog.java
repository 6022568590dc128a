package io.weirlog.metadata.core;

import io.weirlog.common.Invariant;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.room.Evictions;
import java.util.Collection;
import java.util.Optional;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/// Caches the replies to recent requests, so that a retry gets the original reply. A reply expires after
/// [MetadataLimits#REQUEST_WINDOW_ENTRIES] log entries, because the log index is the only clock that all voters share.
/// It goes earlier if the cache is full, and its user holds the most.
public final class RequestLog {
    static final RequestLog EMPTY = new RequestLog(TreePMap.empty(), HashTreePMap.empty(), 0, 0);

    private static final Evictions<KeptAnswer> EVICTIONS =
            new Evictions<>(answer -> answer.requestId().owner(), _ -> true);

    private final TreePMap<Long, KeptAnswer> byIndex;
    private final HashPMap<RequestId, KeptAnswer> byRequest;
    private final long heapBytes;
    private final long refusalBytes;

    private RequestLog(
            TreePMap<Long, KeptAnswer> byIndex,
            HashPMap<RequestId, KeptAnswer> byRequest,
            long heapBytes,
            long refusalBytes) {
        this.byIndex = byIndex;
        this.byRequest = byRequest;
        this.heapBytes = heapBytes;
        this.refusalBytes = refusalBytes;
    }

    /// Returns whether the request has been answered, so that a repetition gets the same reply.
    public boolean has(RequestId id) {
        return find(id).isPresent();
    }

    /// Also tries the id without its owner: the first attempt may predate [Feature#REQUEST_IDS_PER_USER] or the login.
    Optional<KeptAnswer> find(RequestId requestId) {
        return Optional.ofNullable(byRequest.get(requestId))
                .or(() -> Optional.ofNullable(byRequest.get(requestId.withoutOwner())));
    }

    RequestLog plus(KeptAnswer answer) {
        Invariant.check(
                byIndex.isEmpty() || byIndex.lastKey() < answer.index(),
                "M2: answers out of order at %s",
                answer.index());
        Invariant.check(!byRequest.containsKey(answer.requestId()), "request %s answered twice", answer.requestId());
        return new RequestLog(
                byIndex.plus(answer.index(), answer),
                byRequest.plus(answer.requestId(), answer),
                heapBytes + answer.heapBytes(),
                refusalBytes + (answer.isRefusal() ? answer.heapBytes() : 0));
    }

    private RequestLog minus(KeptAnswer answer) {
        return new RequestLog(
                byIndex.minus(answer.index()),
                byRequest.minus(answer.requestId()),
                heapBytes - answer.heapBytes(),
                refusalBytes - (answer.isRefusal() ? answer.heapBytes() : 0));
    }

    /// Returns a copy without the answers that are out of the window at `index`.
    RequestLog expiredAt(long index) {
        var log = this;
        while (!log.byIndex.isEmpty() && index - log.byIndex.firstKey() >= MetadataLimits.REQUEST_WINDOW_ENTRIES) {
            log = log.minus(log.byIndex.firstEntry().getValue());
        }
        return log;
    }

    /// Returns a copy that takes at most `bytesMax`, and whose refusals stay within their own limit.
    RequestLog within(long bytesMax) {
        var log = this;
        if (refusalBytes > MetadataLimits.REFUSAL_BYTES_MAX) {
            log = shrunk(answers().stream().filter(KeptAnswer::isRefusal).toList(), MetadataLimits.REFUSAL_BYTES_MAX);
        }
        return log.heapBytes > bytesMax ? log.shrunk(log.answers(), bytesMax) : log;
    }

    /// Frees an eighth more than needed, because the choice visits all answers.
    private RequestLog shrunk(Collection<KeptAnswer> answers, long bytesMax) {
        var log = this;
        for (var answer : EVICTIONS.from(answers, KeptAnswer::heapBytes, bytesMax - bytesMax / 8)) {
            log = log.minus(answer);
        }
        return log;
    }

    RequestLog withoutTexts() {
        var log = EMPTY;
        for (var answer : answers()) {
            log = log.plus(answer.withoutTexts());
        }
        return log;
    }

    long heapBytes() {
        return heapBytes;
    }

    /// Returns the answers in log order.
    public Collection<KeptAnswer> answers() {
        return byIndex.values();
    }
}
