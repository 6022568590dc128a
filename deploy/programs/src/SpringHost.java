import io.weirlog.client.Producer;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/// A Spring Boot service that writes a record for each request. On SIGTERM Spring finishes the requests, and then
/// closes the producer and the client.
@EnableAutoConfiguration
@RestController
public class SpringHost {
    private final Producer producer;

    SpringHost(Producer producer) {
        this.producer = producer;
    }

    public static void main(String[] arguments) {
        // Spring would not find the classes of a source file with the default loader.
        Thread.currentThread().setContextClassLoader(SpringHost.class.getClassLoader());
        new SpringApplicationBuilder(SpringHost.class)
                .properties("server.address=127.0.0.1", "server.port=" + System.getenv("PORT"))
                .run(arguments);
    }

    @Bean
    static WeirlogClient client() {
        return WeirlogClient.builder()
                .bootstrap(System.getenv("WEIRLOG_BOOTSTRAP").split(","))
                .token(SpringHost::token)
                .build();
    }

    @Bean
    static Producer producer(WeirlogClient client) {
        return client.producer();
    }

    private static String token() {
        try {
            return Files.readString(Path.of(System.getenv("WEIRLOG_TOKEN_FILE")))
                    .strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @GetMapping("/ready")
    void ready() {}

    @PostMapping("/records/{id}")
    void write(@PathVariable("id") String id) {
        producer.send(System.getenv("WEIRLOG_TOPIC"), id).join();
    }

    @ExceptionHandler(WeirlogException.class)
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String failed(WeirlogException failure) {
        return failure.outcome().orElseThrow().name().replace("APPEND_OUTCOME_", "") + " " + failure.getMessage();
    }
}
