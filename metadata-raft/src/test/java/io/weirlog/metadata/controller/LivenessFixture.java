package io.weirlog.metadata.controller;

import static io.weirlog.metadata.RegistrationBuilder.registration;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.controller.BrokerLiveness.Effect;
import io.weirlog.metadata.controller.BrokerLiveness.Event;
import io.weirlog.metadata.controller.BrokerLiveness.Wish;
import io.weirlog.metadata.core.MetadataMachine;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// Steps [BrokerLiveness] against the metadata machine, and collects its effects.
abstract class LivenessFixture {
    static final BrokerLiveness.Times TIMES = new BrokerLiveness.Times(3_000, 300, 20);
    static final BrokerId ONE = new BrokerId(1);

    final BrokerLiveness liveness = new BrokerLiveness(TIMES);
    final List<Effect.Answer> answers = new ArrayList<>();
    final List<Effect.Propose> proposals = new ArrayList<>();
    final List<List<MetadataCommand.BrokerLife>> together = new ArrayList<>();
    final List<Effect.EndLife> ended = new ArrayList<>();
    int handOvers;
    MetadataState state = MetadataState.EMPTY;

    /// The former leader was no broker.
    static Event failover(long now) {
        return new Event.Activated(now, Optional.of(new FormerLeader(new BrokerId(100), 400, false)));
    }

    void apply(MetadataCommand command) {
        state = MetadataMachine.apply(state, state.index() + 1, command).state();
    }

    void register(int id, UUID incarnation) {
        apply(registration(id, incarnation)
                .requestId(request())
                .endpoints(Map.of("client", new Endpoint("host" + id, 7171)))
                .fenced(true)
                .build());
    }

    RequestId request() {
        return new RequestId(new UUID(7, state.index()));
    }

    BrokerImage broker(int id) {
        return MetadataImage.of(state).broker(new BrokerId(id)).orElseThrow();
    }

    void step(Event event) {
        for (var effect : liveness.step(MetadataImage.of(state), event)) {
            switch (effect) {
                case Effect.Answer answer -> answers.add(answer);
                case Effect.EndLife life -> ended.add(life);
                case Effect.Propose propose -> proposals.add(propose);
                case Effect.HandOver() -> handOvers++;
                case Effect.FenceTogether(var lives) -> fence(lives);
            }
        }
    }

    /// Records a joint fence, and a proposal for each of its brokers.
    void fence(List<MetadataCommand.BrokerLife> lives) {
        together.add(lives);
        lives.forEach(life -> proposals.add(new Effect.Propose(life.id(), life.epoch(), BrokerLiveness.Step.FENCE)));
    }

    /// Lets all proposals be committed.
    void commit() {
        for (var propose : List.copyOf(proposals)) {
            proposals.remove(propose);
            apply(command(propose));
            step(new Event.ProposalEnded(propose.broker()));
        }
    }

    MetadataCommand command(Effect.Propose propose) {
        return switch (propose.step()) {
            case FENCE -> new MetadataCommand.FenceBroker(request(), propose.broker(), propose.epoch());
            case UNFENCE -> new MetadataCommand.UnfenceBroker(request(), propose.broker(), propose.epoch());
            case DRAIN -> new MetadataCommand.DrainBroker(request(), propose.broker(), propose.epoch());
        };
    }

    void beat(long stream, long now, int id, Wish wish) {
        var broker = broker(id);
        step(new Event.Heard(stream, now, broker.id(), broker.epoch(), broker.incarnation(), state.index(), wish));
    }

    void inService(int id, long stream, long now) {
        register(id, new UUID(0, id));
        beat(stream, now, id, Wish.SERVE);
        commit();
        assertFalse(broker(id).fenced());
    }
}
