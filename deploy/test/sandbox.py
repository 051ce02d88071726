"""Runs the image's files as containers, without a container engine.

Each container is a bubblewrap sandbox with a read-only root, a user id of its own, the server as
process 1, and a network namespace on a bridge. This machine's /usr stands in for the base image.
The caller must be in network and mount namespaces of its own: see `run`.
"""
import glob
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
GATEWAY = "10.77.0.1"
USER = 4321
LIMIT_SECONDS = 120
START = "/etc/kafka/docker/run"


def sh(*command, **options):
    done = subprocess.run([str(each) for each in command], capture_output=True, text=True,
                          timeout=LIMIT_SECONDS, **options)
    if done.returncode:
        raise AssertionError(f"{command} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def built(suffix):
    return glob.glob(f"{CHECKOUT}/cli/target/millrace-*{suffix}")[0]


def await_true(what, condition, seconds=LIMIT_SECONDS, pause=0.05):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise AssertionError(f"timed out waiting until {what()}")
        time.sleep(pause)


class Image:
    """The image's root, and the bridge. Made once for all tests."""
    root = None

    @classmethod
    def get(cls):
        if cls.root is None:
            sh("ip", "link", "set", "lo", "up")
            sh("ip", "link", "add", "bridge0", "type", "bridge")
            sh("ip", "address", "add", GATEWAY + "/24", "dev", "bridge0")
            sh("ip", "link", "set", "bridge0", "up")
            root = pathlib.Path(tempfile.mkdtemp())
            root.chmod(0o755)
            (root / "opt/millrace").mkdir(parents=True)
            sh("tar", "-xzf", built(".tar.gz"), "--strip-components=1", "-C", root / "opt/millrace")
            sh(CHECKOUT / "deploy/image/install", root)
            for folder in "proc dev tmp etc/alternatives etc/millrace/config etc/millrace/tls etc/millrace/auth".split():
                (root / folder).mkdir(parents=True)
            for name in "bin", "lib", "lib64", "sbin":
                (root / name).symlink_to("usr/" + name)
            (root / "etc/alternatives/nc").symlink_to("/bin/nc.openbsd")
            (root / "etc/hosts").touch()
            (root / "etc/nsswitch.conf").write_text("hosts: files\n")
            cls.root = root
        return cls.root


class Container:
    count = 1

    def __init__(self, test, name, environment=None, mounts=None):
        self.test, self.name = test, name
        self.environment, self.mounts = dict(environment or {}), dict(mounts or {})
        self.mounts.setdefault("/var/lib/kafka/data", test.volume())
        self.mounts.setdefault("/tmp", test.volume())
        self.log = test.folder / f"{name}.log"
        self.process = None
        self.connect()

    def connect(self):
        """Gives the container a new address."""
        Container.count += 1
        self.namespace, self.address = f"c{Container.count}", f"10.77.0.{Container.count}"
        sh("ip", "netns", "add", self.namespace)
        sh("ip", "link", "add", self.namespace, "type", "veth", "peer", "eth0", "netns", self.namespace)
        sh("ip", "link", "set", self.namespace, "master", "bridge0", "up")
        sh("ip", "-n", self.namespace, "-batch", "-", input=f"link set lo up\nlink set eth0 up\n"
           f"address add {self.address}/24 dev eth0\nroute add default via {GATEWAY}\n")
        self.test.resolve(self.name, self.address)

    def command(self, *arguments):
        root = Image.get()
        environment = {"PATH": "/usr/local/bin:/usr/bin", "MILLRACE_IMAGE": "true", **self.environment}
        return [str(each) for each in [
            "ip", "netns", "exec", self.namespace,
            "setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups",
            "bwrap", "--unshare-pid", "--as-pid-1", "--unshare-uts", "--hostname", self.name.split(".")[0],
            "--die-with-parent", "--ro-bind", root, "/", "--ro-bind", "/usr", "/usr",
            "--ro-bind", root / "usr/local/bin", "/usr/local/bin", "--ro-bind", self.test.hosts, "/etc/hosts",
            "--proc", "/proc", "--dev", "/dev", "--chdir", "/", "--clearenv",
            *[word for target, source in self.mounts.items() for word in ("--bind", source, target)],
            *[word for name, value in environment.items() for word in ("--setenv", name, value)],
            *arguments]]

    def launch(self, *arguments):
        self.log.write_text("")
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.command(*(arguments or [START])), stdout=log, stderr=log)
        self.test.addCleanup(self.process.wait)
        self.test.addCleanup(self.process.kill)
        return self

    def await_line(self, text="millrace is ready"):
        await_true(self.log.read_text, lambda: text in self.log.read_text() or self.process.poll() is not None)
        self.test.assertIn(text, self.log.read_text())
        return self

    def exec(self, *arguments, **options):
        return sh(*self.command(*arguments), **options)

    def pid(self):
        """Returns the id that process 1 has outside the container."""
        pid = self.process.pid
        return int(pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text())

    def enter(self, *arguments):
        """Starts a process in the running container, which ends with it."""
        return subprocess.Popen(
            ["/usr/bin/nsenter", f"--target={self.pid()}", "--mount", "--pid", "--net", "--root", *arguments],
            env={"PATH": "/usr/local/bin:/usr/bin", **self.environment})

    def signal(self, number):
        """Signals process 1, and returns its exit code."""
        os.kill(self.pid(), number)
        return self.process.wait(LIMIT_SECONDS)

    def stop(self):
        return self.signal(signal.SIGTERM)


class ContainerTest(unittest.TestCase):
    def setUp(self):
        Image.get()
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.folder.chmod(0o755)
        self.addCleanup(shutil.rmtree, self.folder)
        self.hosts, self.names = self.folder / "hosts", {}
        self.resolve("localhost", "127.0.0.1")

    def resolve(self, name, address):
        self.names[name] = address
        self.hosts.write_text("".join(f"{at} {host}\n" for host, at in self.names.items()))

    def volume(self, files=None):
        path = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        path.chmod(0o777)
        for name, text in (files or {}).items():
            (path / name).write_text(text)
        return path

    def publish(self, port, container, inner_port):
        """Forwards a port of the host, from the gateway's address as Docker's proxy does."""
        proxy = subprocess.Popen(["socat", f"TCP-LISTEN:{port},bind=127.0.0.1,fork,reuseaddr",
                                  f"TCP:{container.address}:{inner_port}"],
                                 stderr=subprocess.DEVNULL, start_new_session=True)
        self.addCleanup(proxy.wait)
        self.addCleanup(os.killpg, proxy.pid, signal.SIGKILL)

    def round_trip(self, run, bootstrap, *settings, topic="t"):
        """Writes a record with kcat and reads it in a group. `run` is sh, or a container's exec."""
        kcat = ["kcat", "-b", bootstrap, *[word for each in settings for word in ("-X", each)]]
        run(*kcat, "-P", "-t", topic, input="hello\n")
        self.assertEqual(run(*kcat, "-q", "-c1", "-X", "auto.offset.reset=earliest", "-G", topic, topic), "hello\n")

    def certificate(self, *names):
        """Returns a folder with a self-signed tls.key, tls.crt and ca.crt."""
        folder = self.volume()
        sh("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
           "-days", "365", "-subj", "/CN=test", "-addext", "subjectAltName=" + ",".join("DNS:" + each for each in names),
           "-keyout", folder / "tls.key", "-out", folder / "tls.crt")
        (folder / "tls.key").chmod(0o644)
        shutil.copy(folder / "tls.crt", folder / "ca.crt")
        return folder
