package io.weirlog.coordinator.group;

import java.util.Optional;
/// A place in a deployment of Kafka's consumers. Its process is restarted again and again, with either protocol.

final class SimKafkaMember implements SimProcess {
    private final GroupSim sim;
    private final int number;
    private Optional<SimKafkaConsumer> process = Optional.empty();
    private int starts;

    SimKafkaMember(GroupSim sim, int number) {
        this.sim = sim;
        this.number = number;
    }

    @Override
    public void start() {
        var instance = Optional.of(new InstanceId("host-" + number))
                .filter(_ -> sim.plan().statics());
        var next = new SimKafkaConsumer(sim, "m" + number + "-" + ++starts, instance, () -> {
            process = Optional.empty();
            sim.queue().after(50 + sim.random().nextInt(2_000), this::start);
        });
        process = Optional.of(next);
        next.start();
    }

    @Override
    public void crash() {
        process.ifPresent(SimKafkaConsumer::end);
    }

    @Override
    public void fault() {
        if (sim.strikes(GroupSimPlan.Fault.MEMBER_CRASH, 3)) {
            crash();
        } else if (sim.strikes(GroupSimPlan.Fault.MEMBER_PAUSE, 2)) {
            process.ifPresent(one -> one.pause(sim.random().nextInt(9_000)));
        } else if (sim.random().nextBoolean()) {
            process.ifPresent(SimKafkaConsumer::close);
        }
    }

    /// Every process comes back, also after the faults have stopped.
    @Override
    public void calmDown() {}
}
