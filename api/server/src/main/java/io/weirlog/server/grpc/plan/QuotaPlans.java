package io.weirlog.server.grpc.plan;

import io.weirlog.metadata.access.CapacityQuota;
import io.weirlog.metadata.access.Quota;
import io.weirlog.server.config.Units;
import io.weirlog.server.grpc.admin.CapacityQuotaCalls;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.v1.AlterCapacityQuotaRequest;
import io.weirlog.v1.AlterCapacityQuotaResponse;
import io.weirlog.v1.AlterQuotaRequest;
import io.weirlog.v1.AlterQuotaResponse;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Plans the changes of quotas.
final class QuotaPlans {
    private static final String NONE = "none";

    private QuotaPlans() {}

    static void alterRates(AlterQuotaRequest request, Draft<AlterQuotaResponse> draft) {
        draft.check();
        var now = draft.image().access().quota(AccessTranslation.entity(request.getSubject()));
        var limits = AccessTranslation.limitTexts(now.map(Quota::limits).orElse(Map.of()));
        compare(texts(limits), request.getDeleteLimitsList(), texts(request.getSetLimitsMap()), draft);
    }

    static void alterCapacity(AlterCapacityQuotaRequest request, Draft<AlterCapacityQuotaResponse> draft) {
        draft.check();
        var now = draft.image()
                .access()
                .capacity()
                .of(CapacityQuotaCalls.change(request).subject());
        var limits = new TreeMap<String, Long>();
        now.ifPresent(quota -> quota.limits().forEach((key, limit) -> limits.put(key.text(), limit)));
        var before = texts(limits);
        var set = texts(request.getSetLimitsMap());
        now.flatMap(CapacityQuota::owner).ifPresent(owner -> before.put("owner", owner));
        if (request.hasOwner()) {
            set.put("owner", request.getOwner());
        }
        compare(before, request.getDeleteLimitsList(), set, draft);
    }

    private static Map<String, String> texts(Map<String, ? extends Number> limits) {
        var texts = new TreeMap<String, String>();
        limits.forEach((key, limit) -> texts.put(
                key,
                key.contains("bytes")
                        ? Units.showBytes(limit.longValue())
                        : new BigDecimal(limit.toString()).stripTrailingZeros().toPlainString()));
        return texts;
    }

    private static void compare(
            Map<String, String> before, List<String> deleted, Map<String, String> set, Draft<?> draft) {
        var rows = Stream.concat(deleted.stream(), set.keySet().stream())
                .distinct()
                .map(key -> List.of(key, before.getOrDefault(key, NONE), set.getOrDefault(key, NONE)))
                .filter(row -> !row.get(1).equals(row.get(2)))
                .toList();
        if (rows.isEmpty()) {
            draft.nothingToDo("The quota has these limits already.");
        }
        draft.table("Limits", List.of("Limit", "Now", "Afterwards"), rows);
        draft.reports(_ -> "The quota is changed.");
    }
}
