"""Three Weirlog nodes on this machine, each a process, set up as librdkafka's makers set up Kafka for its tests."""
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import threading

ROOT = pathlib.Path(__file__).resolve().parents[2]
START_SECONDS = 180
STOP_SECONDS = 20
# What a node listens to: for gRPC clients, other nodes, the metadata quorum, Kafka's clients.
PORTS_PER_NODE = 4
# Below the ports that the kernel gives to outgoing connections.
PORTS = range(20_000, 32_000)


def free_ports(count):
    """Ports that nobody has."""
    found = []
    for port in PORTS:
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        found.append(port)
        if len(found) == count:
            return found
    raise OSError(f"there are no {count} free ports from {PORTS.start} to {PORTS.stop}")


class Nodes:
    """A cluster that lives within a `with`. Its data go with it; what the nodes say stays in `folder`."""

    def __init__(self, folder, auto_create, count=3):
        self.folder = folder
        self.auto_create = auto_create
        ports = free_ports(count * PORTS_PER_NODE)
        self.ports = {number + 1: ports[number * PORTS_PER_NODE:][:PORTS_PER_NODE] for number in range(count)}
        self.processes = {}

    def addresses(self, which):
        return ",".join(f"127.0.0.1:{ports[which]}" for ports in self.ports.values())

    @property
    def grpc(self):
        return self.addresses(0)

    @property
    def kafka(self):
        return self.addresses(3)

    def settings(self, number):
        client, internal, raft, kafka = self.ports[number]
        return {
            "node.id": number,
            "cluster.id": "librdkafka",
            "data.dir": self.folder / f"data-{number}",
            "client.host": "127.0.0.1",
            "client.port": client,
            "internal.port": internal,
            "raft.port": raft,
            "http.port": "off",
            "kafka.port": kafka,
            "controller.quorum": ",".join(f"{other}@127.0.0.1:{ports[2]}:{ports[1]}"
                                          for other, ports in self.ports.items()),
            "auto.create.topics.enable": str(self.auto_create).lower(),
            "num.partitions": 4,
            "default.replication.factor": 3,
            "group.initial.rebalance.delay.ms": 3000,
            # The timestamps of test 0052 overflow into 1970, and retention would delete its records within a minute.
            "topic.defaults.retention.ms": -1,
            "broker.rack": f"RACK{number}",
        }

    def __enter__(self):
        try:
            for number in self.ports:
                self.start(number)
            for number, process in self.processes.items():
                self.await_ready(number, process)
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self, number):
        command = [ROOT / "weirlog", "server"]
        for key, value in self.settings(number).items():
            command += ["-c", f"{key}={value}"]
        environment = {"WEIRLOG_JAVA_OPTS": "-Xmx512m -XX:+UseSerialGC"} | os.environ
        with open(self.folder / f"node-{number}.log", "wb") as log:
            self.processes[number] = subprocess.Popen(
                command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log,
                start_new_session=True)

    def await_ready(self, number, process):
        """A node prints one line when it is ready. One that takes too long is killed, which ends the line too."""
        with_deadline = threading.Timer(START_SECONDS, process.kill)
        with_deadline.start()
        line = process.stdout.readline()
        with_deadline.cancel()
        if not line.startswith(b"ready "):
            raise OSError(f"node {number} did not start; see {self.folder}/node-{number}.log")

    def stop(self):
        for process in self.processes.values():
            process.send_signal(signal.SIGTERM)
        for process in self.processes.values():
            try:
                process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                process.kill()
        for number in self.processes:
            shutil.rmtree(self.folder / f"data-{number}", ignore_errors=True)
