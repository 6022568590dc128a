package io.weirlog.cli.cluster;

import io.grpc.Status;
import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.Confirmation;
import io.weirlog.cli.support.Plans;
import io.weirlog.client.WeirlogException;
import io.weirlog.metadata.core.TrashRules;
import io.weirlog.server.Uuids;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.AlterSettingsResponse;
import io.weirlog.v1.PlanTone;
import io.weirlog.v1.SettingsServiceGrpc;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// A change of settings, as the broker plans it.
record SettingChange(Plans plans, AlterSettingsRequest request) {
    /// Makes the change, and returns the broker's notices. Only a change that can lose records is planned: the others
    /// must work while a stored limit refuses every call but this one.
    List<String> make(Confirmation confirmation) throws CommandFailed {
        var method = SettingsServiceGrpc.getAlterSettingsMethod();
        var change = request.toBuilder()
                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                .setAcceptLoss(confirmation.isGiven())
                .build();
        if (!request.containsSet(TrashRules.KEEP_KEY) && !request.getUnsetList().contains(TrashRules.KEEP_KEY)) {
            return plans.calls().call(method, change).getNoticesList();
        }
        var done = plans.carryOut(method, change, plan -> {
            if (plan.getPartsList().stream().anyMatch(part -> part.getTone() == PlanTone.PLAN_TONE_LOSS)) {
                plans.streams().err().println(Plans.text(plan));
                confirmation.require(plans.streams(), "Change the settings?", "changed");
            }
        });
        return done.response()
                .orElseGet(AlterSettingsResponse::getDefaultInstance)
                .getNoticesList();
    }

    /// Only checks the change, and returns the broker's notices.
    List<String> check() {
        var check = request.toBuilder().setValidateOnly(true).build();
        return plans.calls()
                .call(SettingsServiceGrpc.getAlterSettingsMethod(), check)
                .getNoticesList();
    }

    /// Returns the plan's text; empty if the broker is too old to plan.
    Optional<String> planned() {
        try {
            return Optional.of(Plans.text(plans.plan(request)));
        } catch (WeirlogException e) {
            if (e.code() != Status.Code.UNIMPLEMENTED) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
