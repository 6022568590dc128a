package io.weirlog.deploy.chaos.load;

import io.weirlog.client.Acknowledgement;
import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Entry;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;

/// The records of one idempotent producer, which writes to all partitions in turn without waiting for answers.
final class Sends {
    /// The bound is for each partition, so that an unavailable one does not stop the others.
    private static final int IN_FLIGHT_MAX = 8;

    record Send(long number, Lane lane, String value, long startMillis) {
        int partition() {
            return lane.number();
        }
    }

    private final Recorder recorder;
    private final String name;
    private final Map<Long, Send> inFlight = new HashMap<>();
    private int turn;

    Sends(Recorder recorder, String name) {
        this.recorder = recorder;
        this.name = name;
        recorder.lane(name, Activity.WRITES, 0);
    }

    /// Records the next invocation, unless its partition has too many in flight.
    synchronized Optional<Send> next(int partitions) {
        int partition = turn++ % partitions;
        if (inFlight.values().stream()
                        .filter(send -> send.partition() == partition)
                        .count()
                >= IN_FLIGHT_MAX) {
            return Optional.empty();
        }
        long number = recorder.nextNumber();
        var send = new Send(
                number, recorder.lane(name, Activity.WRITES, partition), Value.of(name, number), recorder.now());
        inFlight.put(number, send);
        recorder.add(new Entry.SendInvoked(name, number, partition, send.value()));
        return Optional.of(send);
    }

    void sendNext(Producer producer, String topic, int partitions) {
        next(partitions).ifPresent(send -> {
            var _ = send(producer, send, ProducerRecord.of(topic, send.value()));
        });
    }

    CompletableFuture<Acknowledgement> send(Producer producer, Send send, ProducerRecord record) {
        return producer.send(record.toPartition(send.partition())).whenComplete((answer, failure) -> {
            if (failure == null) {
                acknowledged(send.number(), answer.offset());
            } else {
                failed(send.number(), recorder.failed(name, failure));
            }
        });
    }

    /// Throws if the producer has had a fatal error.
    void sendNext(KafkaProducer<String, String> producer, String topic, int partitions) {
        next(partitions).ifPresent(send -> {
            var record =
                    new org.apache.kafka.clients.producer.ProducerRecord<>(topic, send.partition(), "", send.value());
            try {
                var _ = producer.send(record, (answer, failure) -> {
                    if (failure == null) {
                        acknowledged(
                                send.number(),
                                answer.hasOffset() ? OptionalLong.of(answer.offset()) : OptionalLong.empty());
                    } else {
                        failed(send.number(), recorder.failed(name, failure));
                    }
                });
            } catch (KafkaException e) {
                failed(send.number(), Outcome.UNKNOWN);
                throw e;
            }
        });
    }

    synchronized void acknowledged(long number, OptionalLong offset) {
        var send = inFlight.remove(number);
        if (send != null) {
            offset.ifPresentOrElse(
                    known -> recorder.add(new Entry.SendAcked(name, number, known)),
                    () -> recorder.add(new Event.AckedWithoutOffset(send.value())));
            recorder.acknowledged(new Item("", send.value()));
            recorder.succeeded(send.lane(), send.startMillis());
        }
    }

    synchronized void failed(long number, Outcome outcome) {
        var send = inFlight.remove(number);
        if (send != null) {
            recorder.add(
                    outcome == Outcome.NOT_WRITTEN
                            ? new Entry.SendFailed(name, number)
                            : new Entry.SendUnknown(name, number));
            recorder.waitsSince(send.lane(), send.startMillis());
        }
    }

    synchronized boolean areAnswered() {
        return inFlight.isEmpty();
    }
}
