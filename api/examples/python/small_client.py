"""A small Weirlog client over the contract in proto/: writes with retries that double nothing, reads, and consumes,
also as a member of a group. Any number of brokers may come and go; one address is enough to begin with.

    client = Client(["127.0.0.1:7171"])
    client.produce("orders", [Record(value=b"two books")], partition=0)
    for partition, record in Consumer(client, "orders", "earliest", group="readers").next(100, 1000).records: ...
"""
import collections
import queue
import threading
import time
import uuid

import grpc

from weirlog_client import connect  # Makes the stubs, too.
import status_pb2
from weirlog.v1 import admin_pb2, admin_pb2_grpc, cluster_pb2, cluster_pb2_grpc, common_pb2
from weirlog.v1 import consumer_pb2, consumer_pb2_grpc, groups_pb2, groups_pb2_grpc
from weirlog.v1 import producer_pb2, producer_pb2_grpc, transactions_pb2, transactions_pb2_grpc

Record, COMMITTED = common_pb2.Record, common_pb2.ISOLATION_READ_COMMITTED
OPTIONS = [("grpc.max_receive_message_length", 64 << 20), ("grpc.max_send_message_length", 64 << 20),
           ("grpc.keepalive_time_ms", 10_000), ("grpc.keepalive_timeout_ms", 5_000)]
ATTEMPT_SECONDS = 5
CREDIT = consumer_pb2.Credit(records=1000, bytes=16 << 20)


class Refused(Exception):
    def __init__(self, reason, message, outcome=None, metadata=None, again=False):
        super().__init__(message)
        self.reason, self.message, self.outcome = reason, message, outcome
        self.metadata, self.again = metadata or {}, again  # again: it may go better the next time.


def explain(failure):
    """What a failed call says of itself; without a word of a broker, the connection failed."""
    code = failure.code()
    again = code in (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.ABORTED)
    for key, value in failure.trailing_metadata() or ():
        if key == "grpc-status-details-bin":
            for detail in status_pb2.Status.FromString(value).details:
                if detail.type_url.endswith("/google.rpc.ErrorInfo"):
                    info = status_pb2.ErrorInfo.FromString(detail.value)
                    return Refused(info.reason, failure.details(), info.metadata.get("outcome"), dict(info.metadata),
                                   again or info.reason == "NOT_LEADER")
    return Refused(code.name, failure.details(), None, {}, again)


def problem(what, outcome=0):
    reason = common_pb2.ErrorReason.Name(what.reason)[len("ERROR_REASON_"):]
    name = common_pb2.AppendOutcome.Name(outcome)[len("APPEND_OUTCOME_"):] if outcome else None
    again = what.HasField("retry_delay") or reason == "NOT_LEADER"
    return Refused(reason, what.message, name, dict(what.metadata), again)


Next = collections.namedtuple("Next", "assigned records revoked")


class Writer:
    """The client's sequence in one partition. Calls take turns: two at once would take the same numbers."""

    def __init__(self) -> None:
        self.turn, self.name, self.base = threading.Lock(), uuid.uuid4().hex, 0


class Client:
    """Asks one broker after another until one answers; goes to leaders if it is told to. Threads may share it."""

    def __init__(self, addresses, direct=False):
        self.addresses, self.channels = list(addresses), {}
        self.routing = common_pb2.ROUTING_LEADER_ONLY if direct else common_pb2.ROUTING_ANY
        self.lock, self.writers = threading.Lock(), collections.defaultdict(Writer)

    def channel(self):
        with self.lock:
            address = self.addresses[0]
            if address not in self.channels:
                self.channels[address] = connect(address, OPTIONS)
            return self.channels[address]

    def next_broker(self, refused=None, tried=None):
        """The leader that was named, or the next one that is known."""
        leader = refused.metadata.get("leader_address") if refused else None
        with self.lock:
            if leader:
                self.addresses.insert(0, leader)
            elif tried in (None, self.addresses[0]):  # Otherwise another call has moved on already.
                self.addresses = self.addresses[1:] + self.addresses[:1]
        time.sleep(0.02)

    def learn(self):
        found = cluster_pb2_grpc.ClusterServiceStub(self.channel()).DescribeCluster(
            cluster_pb2.DescribeClusterRequest(), timeout=ATTEMPT_SECONDS)
        with self.lock:
            self.addresses += [broker.address for broker in found.brokers if broker.address not in self.addresses]

    def call(self, seconds, attempt, certain_only=False):
        """Runs attempt(channel, timeout), which may raise Refused, again and again as long as that can help."""
        until, uncertain = time.monotonic() + seconds, False
        while True:
            left, tried = until - time.monotonic(), self.addresses[0]
            own = left if certain_only else min(left, ATTEMPT_SECONDS)  # What cannot be repeated has all the time.
            try:
                return attempt(self.channel(), max(0.01, own))
            except grpc.RpcError as failure:
                refused = explain(failure)
            except Refused as failure:
                refused = failure
            uncertain = uncertain or refused.outcome != "NOT_APPENDED"
            late = time.monotonic() > until - 0.05
            if late or not refused.again or (certain_only and uncertain):
                if uncertain and (refused.again or late):
                    refused.outcome = "UNKNOWN"
                raise refused
            self.next_broker(refused, tried)

    def produce(self, topic, records, partition=None, timeout_ms=30000, sequence=None, expected_offset=None):
        if sequence is not None or partition is None or expected_offset is not None:
            return self.append(topic, records, partition, timeout_ms / 1000, sequence, expected_offset)
        until = time.monotonic() + timeout_ms / 1000
        with self.lock:
            writer = self.writers[topic, partition]
        if not writer.turn.acquire(timeout=timeout_ms / 1000):
            raise Refused("TIMED_OUT", "earlier calls for this partition took all the time", "NOT_APPENDED")
        try:
            sequence = {"client_id": writer.name, "base": writer.base}
            produced = self.append(topic, records, partition, until - time.monotonic(), sequence, own=True)
            writer.base = (writer.base + len(records)) % 2**31
            return produced
        except BaseException:
            writer.name, writer.base = uuid.uuid4().hex, 0  # What comes next must not be taken for a repetition.
            raise
        finally:
            writer.turn.release()

    def append(self, topic, records, partition, seconds, sequence, expected_offset=None, own=False):
        request = producer_pb2.AppendRequest(
            topic=topic, partition=partition, acks=common_pb2.ACKS_ALL, routing=self.routing,
            expected_base_offset=expected_offset, records=common_pb2.RecordList(records=records))
        if sequence:
            request.producer.client_id, request.producer.base_sequence = sequence["client_id"], sequence["base"]

        def attempt(channel, timeout):
            self.before_attempt(request, own)
            request.timeout.FromMilliseconds(int(timeout * 1000))
            results = producer_pb2_grpc.ProducerServiceStub(channel).Append(request, timeout=timeout).results
            for result in results:
                if result.HasField("failure"):
                    raise problem(result.failure.problem, result.failure.outcome)
            return results

        results = self.call(seconds, attempt, certain_only=not sequence)
        places = [None] * len(records)  # Partition and offset of each.
        for result in results:
            for at, index in enumerate(result.record_indexes or range(len(records))):
                places[index] = result.partition, result.appended.base_offset + at
        return places, any(result.appended.repeated for result in results)

    def before_attempt(self, request, own):
        """For clients that do more; this one sends the same again."""

    def write(self, records, group, offsets, timeout_ms=30000):
        """Writes all `records`, lists by topic, and the group's next `offsets`, by topic and partition; or nothing."""
        request = transactions_pb2.WriteRequest(
            request_id=uuid.uuid4().bytes,  # Under the same one, the broker writes a repetition only once.
            records=[transactions_pb2.TopicRecords(topic=topic, records=its) for topic, its in records.items()],
            offsets=transactions_pb2.GroupOffsets(group_id=group, offsets=[
                groups_pb2.OffsetCommit(topic=topic, partition=partition, next_offset=offset)
                for (topic, partition), offset in offsets.items()]))
        return self.call(timeout_ms / 1000, lambda channel, timeout: transactions_pb2_grpc.TransactionServiceStub(
            channel).Write(request, timeout=timeout))

    def committed(self, group, topic, partition):
        """Where the group goes on; 0 if it has not begun."""
        request = groups_pb2.FetchOffsetsRequest(group_id=group, require_stable=True, partitions=[
            groups_pb2.TopicPartitions(topic=topic, partitions=[partition])])
        found = self.call(30, lambda channel, timeout: groups_pb2_grpc.GroupsServiceStub(channel).FetchOffsets(
            request, timeout=timeout)).offsets
        return found[0].next_offset if found else 0

    def fetch(self, topic, partition, offset, max_records, wait_ms=0, isolation=0):
        request = consumer_pb2.FetchRequest(min_bytes=1, routing=self.routing, isolation=isolation, partitions=[
            consumer_pb2.FetchPartition(topic=topic, partition=partition, offset=offset)])
        request.max_wait.FromMilliseconds(wait_ms)

        def attempt(channel, timeout):
            read = consumer_pb2_grpc.ConsumerServiceStub(channel).Fetch(request, timeout=timeout + wait_ms / 1000)
            if read.partitions[0].HasField("problem"):
                raise problem(read.partitions[0].problem)
            return read.partitions[0]

        read = self.call(10, attempt)
        records = [(partition, record) for record in read.records.records[:max_records]]
        return records, records[-1][1].offset + 1 if records else read.next_offset

    def list_offset(self, topic, partition, at):
        request = consumer_pb2.ListOffsetsRequest(routing=self.routing, partitions=[
            consumer_pb2.ListOffsetsPartition(topic=topic, partition=partition, position=position(at))])

        def attempt(channel, timeout):
            found = consumer_pb2_grpc.ConsumerServiceStub(channel).ListOffsets(request, timeout=timeout).offsets[0]
            if found.HasField("problem"):
                raise problem(found.problem)
            return found

        found = self.call(10, attempt)
        return found.offset if found.HasField("offset") else None

    def create_topic(self, topic, partitions=1):
        request = admin_pb2.CreateTopicRequest(name=topic, partitions=partitions, request_id=uuid.uuid4().bytes)
        self.call(10, lambda channel, timeout: admin_pb2_grpc.AdminServiceStub(channel).CreateTopic(
            request, timeout=timeout))


class Consumer:
    """One stream after another, each opened where the one before ended."""

    def __init__(self, client, topic, start, group=None, instance=None):
        self.client, self.topic, self.start, self.group, self.instance = client, topic, start, group, instance
        self.positions, self.commit_id, self.seek_id = {}, 0, 0
        self.open()

    def open(self):
        try:
            self.client.learn()
        except grpc.RpcError:
            pass  # The stream will say so.
        self.requests, self.inbox, self.later, self.ready = queue.Queue(), queue.Queue(), [], []
        self.owned, self.seeks, self.given = {}, {}, {}  # Partition, awaited seek, next offset; by assignment.
        initial = consumer_pb2.ConsumeInitial(start=position(self.start), credit=CREDIT)
        if self.group:
            initial.group.group_id, initial.group.instance_id = self.group, self.instance or ""
            initial.group.topics.append(self.topic)
        for partition, offset in ([] if self.group else self.positions.items()):
            initial.partitions.partitions.add(topic=self.topic, partition=partition, start=position({"offset": offset}))
        if not self.group and not self.positions:
            initial.partitions.partitions.add(topic=self.topic)
        self.send(initial=initial)
        stream = consumer_pb2_grpc.ConsumerServiceStub(self.client.channel()).Consume(iter(self.requests.get, None))
        threading.Thread(target=self.read, args=(stream, self.inbox), daemon=True).start()

    def read(self, stream, inbox):
        try:
            for response in stream:
                inbox.put(response)
            inbox.put(Refused("END", "the broker has ended the stream", again=True))
        except grpc.RpcError as failure:
            inbox.put(explain(failure))

    def send(self, **request):
        self.requests.put(consumer_pb2.ConsumeRequest(**request))

    def take(self, wait):
        return self.later.pop(0) if self.later else self.inbox.get(timeout=max(0.001, wait))

    def next(self, max_records, wait_ms):
        """The next records, with what was assigned before them and revoked after. To ask for more says that all before
        is done with: only then is a revocation acknowledged."""
        answer = Next([], [], [])
        until = time.monotonic() + wait_ms / 1000
        while len(answer.records) < max_records and not answer.revoked:
            if self.ready:
                assignment, record = self.ready.pop(0)
                self.given[assignment] = self.positions[self.owned[assignment]] = record.offset + 1
                answer.records.append((self.owned[assignment], record))
                continue
            try:
                message = self.take(0 if answer.records else until - time.monotonic())
            except queue.Empty:
                break
            if answer.records and (isinstance(message, Refused) or message.WhichOneof("response") in (
                    "revoking", "problem")):
                self.later.insert(0, message)  # Who has these records is to do with them what there is to do first.
                break
            self.handle(message, answer)
        return answer

    def handle(self, message, answer):
        kind = "end" if isinstance(message, Refused) else message.WhichOneof("response")
        if kind == "end":
            if not message.again or message.reason == "FENCED_MEMBER":
                self.later.insert(0, message)  # It is so for good.
                raise message
            self.client.next_broker()
            self.open()
        elif kind == "assigned":
            for one in message.assigned.partitions:
                self.owned[one.assignment] = one.partition
                if not self.group:
                    self.positions.setdefault(one.partition, one.start_offset)
                answer.assigned.append(one.partition)
        elif kind == "batch":
            batch = message.batch
            self.send(credit=consumer_pb2.Credit(records=batch.record_count, bytes=batch.records.ByteSize()))
            if batch.assignment in self.owned and batch.seek_id >= self.seeks.get(batch.assignment, 0):
                self.ready += [(batch.assignment, record) for record in batch.records.records]
        elif kind == "revoking":
            answer.revoked.extend(self.let_go(message.revoking.assignments))
        elif kind == "problem":
            raise problem(message.problem.problem)

    def let_go(self, revoked):
        self.ready = [(assignment, record) for assignment, record in self.ready if assignment not in revoked]
        partitions = [self.owned.pop(one) for one in revoked if one in self.owned]
        self.given = {one: offset for one, offset in self.given.items() if one in self.owned}
        self.send(revoked=consumer_pb2.Revoked(assignments=revoked))
        return partitions

    def commit(self):
        """All that was given. Returns when it is stored."""
        self.commit_id += 1
        self.send(commit=consumer_pb2.Commit(commit_id=self.commit_id, positions=[
            consumer_pb2.CommitPosition(assignment=one, next_offset=offset) for one, offset in self.given.items()]))
        until, others = time.monotonic() + 10, []
        try:
            while True:
                message = self.take(until - time.monotonic())
                if isinstance(message, Refused):
                    others.append(message)
                    raise message
                if message.WhichOneof("response") == "committed" and message.committed.commit_id == self.commit_id:
                    if message.committed.HasField("problem"):
                        raise problem(message.committed.problem)
                    return
                others.append(message)
        except queue.Empty:
            raise Refused("TIMED_OUT", "no answer to the commit") from None
        finally:
            self.later = others + self.later

    def seek(self, partition, to):
        assignment = next(one for one, its in self.owned.items() if its == partition)
        self.seek_id += 1
        self.seeks[assignment] = self.seek_id
        self.ready = [(one, record) for one, record in self.ready if one != assignment]
        self.send(seek=consumer_pb2.Seek(seek_id=self.seek_id, assignment=assignment, position=position(to)))

    def close(self):
        self.requests.put(None)
        try:
            while not isinstance(self.take(10), Refused):
                pass  # Until the broker has heard of it.
        except queue.Empty:
            pass  # It is gone.


def position(at):
    if at in ("earliest", "latest"):
        return consumer_pb2.StartPosition(**{at: {}})
    made = consumer_pb2.StartPosition()
    if "offset" in at:
        made.offset = at["offset"]
    else:
        made.timestamp.FromMilliseconds(at["timestamp_ms"])
    return made
