"""Installs, grows, updates and removes the chart under Kubernetes' own controllers."""
import json
import shutil
import signal
import unittest

from kubernetes import PODS, ControlPlane, Kubelet
from sandbox import CHECKOUT, ContainerTest, await_true

CHART = CHECKOUT / "deploy/helm/millrace"
NAMES = ["log-0", "log-1", "log-2"]

# Three nodes and the control plane share few cores.
ENVIRONMENT = {"MILLRACE_HEAP": "256m", "MILLRACE_JAVA_OPTS": "-XX:TieredStopAtLevel=1",
               "MILLRACE_BROKER_SESSION_TIMEOUT_MS": "10000", "MILLRACE_CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS": "2000",
               "MILLRACE_OFFSETS_TOPIC_NUM_PARTITIONS": "3"}


@unittest.skipUnless(all(map(shutil.which, ["helm", "etcd", "kube-apiserver"])), "needs helm, etcd and Kubernetes")
class RolloutTest(ContainerTest):
    def wait(self, what, condition):
        def state():
            logs = "".join(f"\n{name}:\n{pod.container.log.read_text()[-2000:]}"
                           for name, pod in self.kubelet.pods.items() if pod.container.process)
            return what + logs

        def check():
            if self.kubelet.failure:
                raise self.kubelet.failure
            return condition()
        await_true(state, check, seconds=400, pause=0.3)

    def await_rollout(self, replicas):
        def is_done():
            found = self.plane.call("GET", "/apis/apps/v1/namespaces/default/statefulsets/log")
            status = found["status"]
            return (status.get("observedGeneration") == found["metadata"]["generation"]
                    and status.get("updatedReplicas") == status.get("availableReplicas") == replicas)
        self.wait("all pods are new and ready", is_done)

    def millrace(self, *arguments, **options):
        return self.kubelet.pods["log-1" if "log-1" in self.kubelet.pods else "log-0"].container.exec(
            "millrace", *arguments, **options)

    def partitions(self, topic):
        return json.loads(self.kubelet.pods["log-1"].container.exec(
            "kcat", "-b", "127.0.0.1:9092", "-LJ", "-t", topic))["topics"][0]["partitions"]

    def test_the_life_of_a_release(self):
        self.plane = ControlPlane(self)
        self.kubelet = Kubelet(self, self.plane, ENVIRONMENT)
        try:
            self.install_one_pod()
            self.grow_to_three()
            self.update_while_a_pod_is_out()
            self.plane.helm("uninstall", "log")
            self.wait("no pod waits for another", lambda: not self.plane.call("GET", PODS)["items"])
        finally:
            self.kubelet.close()

    def install_one_pod(self):
        self.plane.helm("install", "log", CHART, "--set", "replicas=1")
        self.await_rollout(1)
        self.millrace("produce", "old", input="kept\n")
        self.assertEqual(self.millrace("consume", "old", "-g", "readers", "-n", "1"), "kept\n")

    def grow_to_three(self):
        self.plane.helm("upgrade", "log", CHART, "--set", "replicas=3")
        self.await_rollout(3)
        self.wait("the job has succeeded", lambda: self.plane.call(
            "GET", "/apis/batch/v1/namespaces/default/jobs/log-replicate-3")["status"].get("succeeded"))
        for topic in "old", "__consumer_offsets":
            self.assertEqual({len(each["replicas"]) for each in self.partitions(topic)}, {3})
        self.millrace("topic", "create", "new", "-p", "12")
        self.assertIn("min.insync.replicas=2 ", self.millrace(
            "kafka", "kafka-configs", "--bootstrap-server", "127.0.0.1:9092", "--describe", "--all", "--topic", "new"))

    def update_while_a_pod_is_out(self):
        before = dict(self.kubelet.pods)
        self.kubelet.held.add("log-0")
        before["log-0"].container.signal(signal.SIGKILL)
        self.plane.helm("upgrade", "log", CHART, "--set", r"replicas=3,settings.num\.partitions=2")
        self.wait("log-2 says what it waits for",
                  lambda: "stops when these are in sync: log-0" in before["log-2"].container.log.read_text())
        self.millrace("produce", "old", input="meanwhile\n")
        self.assertFalse(before["log-2"].is_signalled)

        self.kubelet.held.clear()

        def is_updated():
            pods = [self.kubelet.pods[name] for name in NAMES]
            self.assertLessEqual(sum(pod.is_signalled or not pod.is_running() for pod in pods), 1)
            return all(pod is not before[pod.name] for pod in pods)
        self.wait("all pods are replaced", is_updated)
        self.await_rollout(3)
        self.assertEqual(self.millrace("consume", "old"), "kept\nmeanwhile\n")
        # The periodic check would take five minutes from the last change of the controller.
        await_true(lambda: self.partitions("new"),
                   lambda: all(each["leader"] == each["replicas"][0]["id"] for each in self.partitions("new")))
        self.assertEqual(sorted(each["leader"] for each in self.partitions("new")), [0] * 4 + [1] * 4 + [2] * 4)
