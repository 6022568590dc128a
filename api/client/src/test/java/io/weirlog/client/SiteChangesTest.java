package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A client has the addresses of two sites, whose topics have different ids.
class SiteChangesTest {
    private static final Problem NOT_PRIMARY = Problems.problem(
            Status.Code.FAILED_PRECONDITION,
            ErrorReason.ERROR_REASON_POLICY_VIOLATION,
            "demoted",
            Map.of(Problems.NOT_PRIMARY_KEY, "true"));

    @AutoClose
    private final Site east = new Site("east", "PRIMARY/0/east");

    @AutoClose
    private final Site west = new Site("west", "STANDBY/0/east");

    private static final class Site implements ServerInterceptor, AutoCloseable {
        final String name;
        final InMemoryBroker broker = InMemoryBroker.behind(this);
        volatile String state;
        volatile boolean wasAskedForRehearsal;

        Site(String name, String state) {
            this.name = name;
            this.state = state;
            broker.createTopic("t", 1);
            if (name.equals("west")) {
                broker.deleteTopic("t");
                broker.createTopic("t", 1);
            }
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            wasAskedForRehearsal |= "true".equals(headers.get(key("weirlog-rehearsal")));
            var answering = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendHeaders(Metadata answer) {
                    answer.merge(headers(name, state));
                    super.sendHeaders(answer);
                }
            };
            return next.startCall(answering, headers);
        }

        void demote() {
            state = "DEMOTED/0/east";
            broker.check(records -> Optional.of(NOT_PRIMARY));
        }

        List<String> values() {
            return broker.values("t", 0);
        }

        @Override
        public void close() {
            broker.close();
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static Metadata headers(String cluster, String site) {
        var headers = new Metadata();
        headers.put(key("weirlog-cluster-identity"), cluster);
        headers.put(key("weirlog-site"), site);
        return headers;
    }

    private WeirlogClient connect() {
        return WeirlogClient.connect(east.broker.address(), west.broker.address());
    }

    @Test
    void followsTheHistoriesThatAllLibrariesFollow() throws IOException {
        var table = JsonParser.parseString(Files.readString(Path.of("../conformance/sites.json")));
        table.getAsJsonObject().asMap().forEach((name, history) -> {
            var sites = new Sites(Address.parseList("a,b"));
            for (var row : history.getAsJsonArray()) {
                var texts = row.getAsJsonArray().asList().stream()
                        .map(JsonElement::getAsString)
                        .toList();
                var step = sites.meet(Address.parse(texts.get(0)), SiteReport.of(headers(texts.get(1), texts.get(2))));
                assertEquals(
                        texts.subList(3, 5),
                        List.of(step.name().toLowerCase(Locale.ROOT), sites.cluster()),
                        name + row);
            }
        });
    }

    @Test
    void refusedRecordsGoToTheNewPrimaryInTheirOrder() {
        try (var client = connect()) {
            var producer = client.producer();
            producer.send(ProducerRecord.of("t", "0")).join();
            east.demote();
            for (var value : List.of("1", "2", "3")) {
                var seen = east.broker.appendsSeen();
                var unused = producer.send(ProducerRecord.of("t", value));
                Await.until("east refuses", () -> east.broker.appendsSeen() > seen);
            }
            west.state = "PRIMARY/1/east";
            producer.flush(Duration.ofSeconds(20));
            assertEquals(List.of(List.of("0"), List.of("1", "2", "3")), List.of(east.values(), west.values()));
        }
    }

    @Test
    void anUnansweredRecordIsNotRepeatedInTheOtherSite() {
        try (var client = connect()) {
            var producer = client.producer();
            east.broker.react(new Reaction.AppendAndBreak());
            east.broker.react(Stream.generate(() -> Reaction.refuse(NOT_PRIMARY))
                    .limit(1_000)
                    .toArray(Reaction[]::new));
            var unanswered = producer.send(ProducerRecord.of("t", "0"));
            Await.until("the record is repeated", () -> east.broker.appendsSeen() > 1);
            var later = producer.send(ProducerRecord.of("t", "1"));
            west.state = "PRIMARY/1/east";
            var failure = assertInstanceOf(
                    WeirlogException.class,
                    assertThrows(CompletionException.class, unanswered::join).getCause());
            assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN), failure.outcome());
            later.join();
            assertEquals(List.of(List.of("0"), List.of("1")), List.of(east.values(), west.values()));
        }
    }

    @Test
    void aRefusedTransactionAbortsAndTheNextOneBeginsInTheNewPrimary() {
        try (var client = connect()) {
            var producer = client.transactions("transfers");
            east.demote();
            assertThrows(
                    TransactionAbortedException.class, () -> producer.run(transaction -> transaction.send("t", "0")));
            assertEquals(
                    List.of("init 0", "abort 0"), east.broker.transactions().asked());
            west.state = "PRIMARY/1/east";
            client.producer().send(ProducerRecord.of("t", "moved")).join();
            producer.run(transaction -> transaction.send("t", "0"));
            assertEquals(
                    List.of("init 0", "commit 0"), west.broker.transactions().asked());
        }
    }

    @Test
    void aTransactionThatOutlastsItsSiteIsNotEndedInTheOther() {
        try (var client = connect()) {
            var producer = client.transactions("transfers");
            assertThrows(
                    TransactionAbortedException.class,
                    () -> producer.run(transaction -> {
                        transaction.send("t", "debit");
                        Await.until("east has the debit", () -> !east.values().isEmpty());
                        east.demote();
                        west.state = "PRIMARY/1/east";
                        client.producer().send(ProducerRecord.of("t", "moved")).join();
                        transaction.send("t", "credit");
                    }));
            assertEquals(
                    List.of(List.of(), List.of("moved")),
                    List.of(west.broker.transactions().asked(), west.values()));
        }
    }

    @Test
    void aReaderKeepsItsOffset() {
        try (var client = connect();
                var copier = WeirlogClient.connect(west.broker.address())) {
            client.producer().send(ProducerRecord.of("t", "0")).join();
            var consumer = client.consumer(ConsumerOptions.builder()
                    .topic("t")
                    .start(StartAt.earliest())
                    .build());
            var read = new ArrayList<String>();
            readUntil(consumer, read, 1);
            List.of("0", "1")
                    .forEach(value -> copier.producer()
                            .send(ProducerRecord.of("t", value))
                            .join());
            west.state = "PRIMARY/1/east";
            east.broker.breakConsumers();
            readUntil(consumer, read, 2);
            assertEquals(List.of("0", "1"), read);
        }
    }

    private static void readUntil(Consumer consumer, List<String> read, int count) {
        Await.until(count + " records are read", () -> {
            consumer.poll(Duration.ofMillis(50))
                    .forEach(record -> read.add(record.valueText().orElseThrow()));
            return read.size() >= count;
        });
    }

    @Test
    void aClientOfOneSiteGetsTheRefusal() {
        try (var client = WeirlogClient.connect(east.broker.address())) {
            east.demote();
            var sent = client.producer().send(ProducerRecord.of("t", "0"));
            var failure = assertInstanceOf(
                    WeirlogException.class,
                    assertThrows(CompletionException.class, sent::join).getCause());
            assertEquals(NOT_PRIMARY, failure.problem());
        }
    }

    @Test
    void aClientThatAsksForARehearsalWritesNowhereElse() {
        try (var client = WeirlogClient.builder()
                .bootstrap(east.broker.address(), west.broker.address())
                .rehearsal(true)
                .build()) {
            var refusal = assertThrows(WeirlogException.class, client.admin()::listTopics);
            assertTrue(String.valueOf(refusal.getMessage()).contains("not in a rehearsal"), refusal.getMessage());
            west.state = "REHEARSING/0/east";
            client.producer().send(ProducerRecord.of("t", "0")).join();
            assertEquals(List.of(List.of(), List.of("0")), List.of(east.values(), west.values()));
            assertTrue(west.wasAskedForRehearsal);
            assertFalse(east.wasAskedForRehearsal);
        }
    }

    @Test
    void theFirstRecordGoesToThePrimaryOfTheLatestTerm() {
        west.state = "PRIMARY/1/east";
        try (var client = connect()) {
            client.producer().send(ProducerRecord.of("t", "0")).join();
            assertEquals(List.of(List.of(), List.of("0")), List.of(east.values(), west.values()));
        }
    }
}
