package io.weirlog.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.grpc.Channel;
import io.weirlog.common.SafeText;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.ClusterSubject;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.Finding;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.UserSubject;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Explanations over HTTP.
///
/// ```
/// /v1/explain/cluster                  /v1/explain/queue/{queue}
/// /v1/explain/topic/{topic}            /v1/explain/group/{group}
/// /v1/explain/partition/{topic}/{n}    /v1/explain/broker/{id}
/// /v1/explain/append/{topic}/{n}       /v1/explain/transaction/{id}
/// /v1/explain/user/{name}?operation=write&type=topic&resource=orders&host=10.0.0.1&role=shop
/// ```
final class ExplainCalls {
    private static final Set<String> USER_PARAMETERS =
            new LinkedHashSet<>(List.of("operation", "type", "resource", "host", "role"));
    /// The deadline is long because an explanation waits for unresponsive brokers.
    private static final long CALL_SECONDS_MAX = 20;

    private final Channel channel;

    ExplainCalls(Channel channel) {
        this.channel = channel;
    }

    /// @param path the segments after `/v1/explain/`, still URL-encoded
    HttpAnswer explain(List<String> path, Optional<String> query) throws HttpRefusal {
        var subject = path.getFirst();
        var known = subject.equals("user") ? USER_PARAMETERS : Set.<String>of();
        var request = request(subject, path.subList(1, path.size()), Query.of(query, known));
        var explained = ExplainServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
                .explain(request);
        var answer = new JsonObject();
        answer.addProperty("summary", explained.getSummary());
        var findings = new JsonArray();
        explained.getFindingsList().forEach(finding -> findings.add(json(finding)));
        answer.add("findings", findings);
        answer.addProperty("left_out", explained.getLeftOut());
        return new HttpAnswer(200, answer);
    }

    private static ExplainRequest request(String subject, List<String> names, Query query) throws HttpRefusal {
        var request = ExplainRequest.newBuilder();
        if (subject.equals("cluster") && names.isEmpty()) {
            return request.setCluster(ClusterSubject.getDefaultInstance()).build();
        }
        if (names.size() == 2 && subject.equals("partition")) {
            return request.setPartition(partition(names)).build();
        }
        if (names.size() == 2 && subject.equals("append")) {
            return request.setAppend(partition(names)).build();
        }
        if (names.size() == 1) {
            var name = Query.decoded(names.getFirst());
            switch (subject) {
                case "topic" -> request.setTopic(name);
                case "group" -> request.setGroupId(name);
                case "queue" -> request.setQueue(name);
                case "broker" -> request.setBrokerId(number(name));
                case "transaction" -> request.setTransactionalId(name);
                case "user" -> request.setUser(user(name, query));
                default -> {}
            }
            if (request.getSubjectCase() != ExplainRequest.SubjectCase.SUBJECT_NOT_SET) {
                return request.build();
            }
        }
        throw HttpRefusal.of(
                404,
                "there are /v1/explain/cluster, topic/{topic}, partition/{topic}/{n}, append/{topic}/{n},"
                        + " group/{group}, queue/{queue}, broker/{id}, transaction/{id} and user/{name}:"
                        + " check the address");
    }

    private static PartitionSubject partition(List<String> names) throws HttpRefusal {
        return PartitionSubject.newBuilder()
                .setTopic(Query.decoded(names.getFirst()))
                .setPartition(number(names.getLast()))
                .build();
    }

    private static int number(String text) throws HttpRefusal {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw HttpRefusal.of("brokers and partitions are named by their numbers, not " + SafeText.quoted(text));
        }
    }

    private static UserSubject user(String name, Query query) throws HttpRefusal {
        var user = UserSubject.newBuilder()
                .setPrincipal(name)
                .setHost(query.text("host").orElse(""))
                .setResource(query.text("resource").orElse(""));
        var operation = query.text("operation");
        if (operation.isPresent()) {
            user.setOperation(constant(AclOperation.values(), "ACL_OPERATION_", "operation", operation.get()));
        }
        var type = query.text("type");
        if (type.isPresent()) {
            user.setResourceType(constant(AclResourceType.values(), "ACL_RESOURCE_TYPE_", "type", type.get()));
        }
        query.text("role").ifPresent(user::addClaimedRoles);
        return user.build();
    }

    /// Parses an enum constant, ignoring case and treating hyphens as underscores.
    private static <E extends Enum<E>> E constant(E[] constants, String prefix, String parameter, String text)
            throws HttpRefusal {
        var name = prefix + text.toUpperCase(Locale.ROOT).replace('-', '_');
        return Arrays.stream(constants)
                .filter(constant -> constant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> HttpRefusal.of("there is no such '" + parameter
                        + "': write it as weirlog acl add --operation does, such as write and topic"));
    }

    private static JsonObject json(Finding finding) {
        var json = new JsonObject();
        json.addProperty("kind", finding.getKind().name().replaceFirst("^FINDING_KIND_", ""));
        json.addProperty("what", finding.getWhat());
        if (finding.hasSince()) {
            var since = ProtoTimes.instant(finding.getSince());
            json.addProperty("since", since.toString());
            json.addProperty("since_earlier", finding.getSinceEarlier());
        }
        json.addProperty("cause", finding.getCause());
        json.addProperty("remedy", finding.getRemedy());
        var commands = new JsonArray();
        finding.getCommandsList().forEach(commands::add);
        json.add("commands", commands);
        var about = new JsonObject();
        new TreeMap<>(finding.getAboutMap()).forEach(about::addProperty);
        json.add("about", about);
        json.addProperty("severity", finding.getSeverity().name().replaceFirst("^FINDING_SEVERITY_", ""));
        if (finding.hasCausedBy()) {
            json.addProperty("caused_by", finding.getCausedBy());
        }
        var warnings = new JsonObject();
        new TreeMap<>(finding.getCommandWarningsMap()).forEach(warnings::addProperty);
        json.add("command_warnings", warnings);
        return json;
    }
}
