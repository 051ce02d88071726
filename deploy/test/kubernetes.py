"""Kubernetes' own API server and controllers, with a stand-in for the kubelet.

The stand-in runs pods as the containers of `sandbox`. It does what the chart relies on: it keeps the
files of a config map current, restarts containers, reports readiness, and runs the preStop hook
before it sends SIGTERM. It is also the name service.
"""
import json
import os
import signal
import ssl
import subprocess
import threading
import urllib.error
import urllib.request

from sandbox import Container, await_true, sh

SERVER = "https://127.0.0.1:6443"
PODS = "/api/v1/namespaces/default/pods"


class ControlPlane:
    def __init__(self, test):
        self.test, folder = test, test.folder
        sh("openssl", "genrsa", "-out", folder / "accounts.key", "2048")
        (folder / "tokens").write_text('secret,admin,admin,"system:masters"\n')
        self.config = folder / "kubeconfig"
        self.config.write_text(json.dumps({
            "clusters": [{"name": "c", "cluster": {"server": SERVER, "insecure-skip-tls-verify": True}}],
            "users": [{"name": "c", "user": {"token": "secret"}}],
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}], "current-context": "c"}))
        self.config.chmod(0o600)
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl._create_unverified_context()))
        self.run("etcd", f"--data-dir={folder}/etcd", "--unsafe-no-fsync")
        self.run("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--cert-dir={folder}/certificates",
                 "--bind-address=127.0.0.1", "--advertise-address=10.77.0.1", f"--token-auth-file={folder}/tokens",
                 "--service-cluster-ip-range=10.78.0.0/24", "--service-account-issuer=test",
                 f"--service-account-key-file={folder}/accounts.key",
                 f"--service-account-signing-key-file={folder}/accounts.key",
                 "--disable-admission-plugins=ServiceAccount")
        await_true((folder / "kube-apiserver.log").read_text, self.is_up)
        self.run("kube-controller-manager", f"--kubeconfig={self.config}", "--leader-elect=false", "--secure-port=0",
                 "--controllers=statefulset,job,garbagecollector")

    def run(self, *command):
        with open(self.test.folder / f"{command[0]}.log", "w") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log)
        self.test.addCleanup(process.wait)
        self.test.addCleanup(process.kill)

    def is_up(self):
        try:
            return self.call("GET", "/api/v1/namespaces/default")
        except OSError:
            return False

    def call(self, method, path, body=None):
        """Returns None if there is no such object."""
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(SERVER + path, body and json.dumps(body).encode(), method=method,
                                         headers={"Authorization": "Bearer secret", "Content-Type": kind})
        try:
            with self.opener.open(request, timeout=30) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code == 404:
                return None
            raise

    def helm(self, *arguments):
        return sh("helm", "--kubeconfig", self.config, *arguments)


class Pod:
    """One pod, from its creation to its deletion."""

    def __init__(self, kubelet, manifest):
        self.name, self.uid = manifest["metadata"]["name"], manifest["metadata"]["uid"]
        self.spec = manifest["spec"]["containers"][0]
        self.hook, self.is_signalled, self.status = None, False, None
        fields = {"metadata.name": self.name}
        environment = {each["name"]: each.get("value") or fields.get(each["valueFrom"]["fieldRef"]["fieldPath"], "")
                       for each in self.spec["env"]}
        volumes = {"config": kubelet.config, "data": kubelet.claims.setdefault(self.name, kubelet.test.volume())}
        self.container = Container(
            kubelet.test, f"{self.name}.log-nodes.default.svc", {**environment, **kubelet.environment},
            {each["mountPath"]: volumes.get(each["name"]) or kubelet.test.volume() for each in self.spec["volumeMounts"]})

    def is_running(self):
        return self.container.process is not None and self.container.process.poll() is None

    def is_ready(self):
        try:
            url = f"http://{self.container.address}:9404{self.spec['readinessProbe']['httpGet']['path']}"
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=5):
                return True
        except OSError:
            return False

    def terminate(self):
        """Takes the next step towards the end of a running container."""
        if self.hook is None:
            self.hook = self.container.enter(*self.spec["lifecycle"]["preStop"]["exec"]["command"])
        elif self.hook.poll() is not None and not self.is_signalled:
            self.is_signalled = True
            os.kill(self.container.pid(), signal.SIGTERM)


class Kubelet:
    def __init__(self, test, plane, environment):
        self.test, self.plane, self.environment = test, plane, environment
        self.config, self.claims, self.pods = test.volume(), {}, {}
        # The names of pods whose containers are not started, as if their machines were down.
        self.held = set()
        self.failure, self.stop = None, threading.Event()
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def close(self):
        self.stop.set()
        self.thread.join()

    def run(self):
        try:
            while not self.stop.wait(0.3):
                self.update_config()
                for manifest in self.plane.call("GET", PODS)["items"]:
                    self.update(manifest)
        except Exception as failure:
            self.failure = failure

    def update_config(self):
        config = self.plane.call("GET", "/api/v1/namespaces/default/configmaps/log")
        for name, text in (config["data"] if config else {}).items():
            (self.config / "next").write_text(text)
            (self.config / "next").replace(self.config / name)

    def update(self, manifest):
        name, is_deleted = manifest["metadata"]["name"], "deletionTimestamp" in manifest["metadata"]
        if "nodeName" not in manifest["spec"]:
            # A pod without a node would be deleted without a grace period.
            self.plane.call("POST", f"{PODS}/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node"}})
            return
        if name not in self.pods or self.pods[name].uid != manifest["metadata"]["uid"]:
            self.update_config()
            self.pods[name] = Pod(self, manifest)
        pod, is_job = self.pods[name], "readinessProbe" not in manifest["spec"]["containers"][0]
        if is_job and pod.container.process and pod.container.process.poll() == 0 and not is_deleted:
            return self.report(pod, "Succeeded", False)
        if is_deleted and pod.is_running():
            pod.terminate()
        elif is_deleted:
            return self.plane.call("DELETE", f"{PODS}/{name}?gracePeriodSeconds=0")
        elif not pod.is_running() and name not in self.held:
            pod.container.launch(*pod.spec["command"])
        self.report(pod, "Running", not is_job and pod.is_running() and pod.is_ready())

    def report(self, pod, phase, is_ready):
        if pod.status != (phase, is_ready):
            pod.status = (phase, is_ready)
            ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": sh("date", "-u", "+%FT%TZ").strip()}
            self.plane.call("PATCH", f"{PODS}/{pod.name}/status", {"status": {"phase": phase, "conditions": [ready]}})
