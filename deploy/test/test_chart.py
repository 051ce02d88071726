"""Renders the chart, and runs its pods as containers."""
import json
import shutil
import signal
import unittest
import urllib.request

import yaml

from sandbox import CHECKOUT, Container, ContainerTest, await_true, sh

CHART = CHECKOUT / "deploy/helm/millrace"
SECURE = {"tls": {"existingSecret": "tls"}, "auth": {"existingSecret": "auth"}}


def render(values):
    text = sh("helm", "template", "log", CHART, "-n", "shop", "-f", "-", input=json.dumps(values))
    return {(each["kind"], each["metadata"]["name"]): each for each in yaml.safe_load_all(text) if each}


@unittest.skipUnless(shutil.which("helm"), "needs helm")
class ChartTest(ContainerTest):
    def pod(self, manifests, number, secrets):
        spec = manifests["StatefulSet", "log"]["spec"]["template"]["spec"]
        container = spec["containers"][0]
        fields = {"metadata.name": f"log-{number}", "status.hostIP": "10.77.0.1",
                  "metadata.labels['topology.kubernetes.io/zone']": f"zone-{number}"}
        environment = {each["name"]: each.get("value") or fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
                       for each in container["env"]}
        volumes = {"config": self.volume(manifests["ConfigMap", "log"]["data"]), **secrets}
        mounts = {each["mountPath"]: volumes.get(each["name"]) or self.volume() for each in container["volumeMounts"]}
        pod = Container(self, f"log-{number}.log-nodes.shop.svc", {**environment, "MILLRACE_HEAP": "256m"}, mounts)
        pod.start_command, pod.probe = container["command"], container["readinessProbe"]["httpGet"]["path"]
        return pod

    def await_ready(self, *pods):
        def is_ready(pod):
            self.assertIsNone(pod.process.poll(), pod.log.read_text())
            try:
                opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                with opener.open(f"http://{pod.address}:9404{pod.probe}", timeout=5):
                    return True
            except OSError:
                return False
        for pod in pods:
            await_true(pod.log.read_text, lambda: is_ready(pod))

    def test_it_passes_lint_and_refuses_open_access_from_outside(self):
        sh("helm", "lint", "--strict", CHART)
        with self.assertRaisesRegex(AssertionError, "external access needs tls"):
            render({"external": {"enabled": True, "type": "NodePort"}})
        settings = render({"settings": {"log.retention.ms": 604800000}})["ConfigMap", "log"]["data"]
        self.assertIn("log.retention.ms=604800000\n", settings["server.properties"])

    def test_a_secure_cluster_gets_over_a_lost_volume_and_a_new_address(self):
        manifests = render({
            **SECURE,
            "external": {"enabled": True, "host": "broker-{id}.example"},
            "settings": {"group.initial.rebalance.delay.ms": 0, "offsets.topic.num.partitions": 1}})
        secrets = {"tls": self.certificate("*.log-nodes.shop.svc", *[f"broker-{i}.example" for i in range(3)]),
                   "auth": self.volume({"admin-password": "first", "node-password": 'a"b\\c'})}
        pods = [self.pod(manifests, number, secrets) for number in range(3)]
        for number, pod in enumerate(pods):
            self.resolve(f"broker-{number}.example", pod.address)
            pod.launch(*pod.start_command)
        self.await_ready(*pods)
        self.round_trip(Container(self, "outside", mounts={"/etc/millrace/tls": secrets["tls"]}).exec,
                        "broker-0.example:9094", "security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512",
                        "ssl.ca.location=/etc/millrace/tls/ca.crt", "sasl.username=admin", "sasl.password=first")

        lost = pods[0]
        lost.signal(signal.SIGKILL)
        sh("ip", "netns", "delete", lost.namespace)
        lost.mounts["/var/lib/kafka/data"] = self.volume()
        lost.connect()
        # As the kubelet would: the start fails while the others are electing a leader.
        while "millrace is ready" not in self.run_until_ready_or_exit(lost):
            self.assertIn("its log and its votes are lost", lost.log.read_text())
        self.await_ready(lost)

        self.assertEqual(pods[1].stop(), 0)
        self.assertEqual(lost.exec("millrace", "consume", "t"), "hello\n")
        lost.exec("millrace", "topic", "create", "later", "-r", "2")
        self.assertIn("zone-2", lost.exec("millrace", "cluster", "status"))

    def run_until_ready_or_exit(self, pod):
        pod.launch(*pod.start_command)
        await_true(pod.log.read_text,
                   lambda: "millrace is ready" in pod.log.read_text() or pod.process.poll() is not None)
        return pod.log.read_text()
