"""Installs, upgrades and removes the Debian package in an overlay of this machine's root."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from sandbox import await_true, built, sh


@unittest.skipUnless(shutil.which("dpkg"), "needs dpkg")
class PackageTest(unittest.TestCase):
    def setUp(self):
        sh("ip", "link", "set", "lo", "up")
        self.folder = pathlib.Path(tempfile.mkdtemp())
        sh("mount", "-t", "tmpfs", "none", self.folder)
        self.root = self.folder / "root"
        for name in "root", "upper", "work":
            (self.folder / name).mkdir()
        sh("mount", "-t", "overlay", "none", self.root,
           "-o", f"lowerdir=/,upperdir={self.folder}/upper,workdir={self.folder}/work")
        for name in "proc", "dev", "run":
            sh("mount", "--rbind", "/" + name, self.root / name)
        shutil.copy(built(".deb"), self.root / "millrace.deb")

    def inside(self, *command, **options):
        return sh("chroot", self.root, "env", "-u", "TMPDIR", *command, **options)

    def serve(self):
        """Runs the unit's command as its user, without systemd."""
        unit = dict(line.split("=", 1) for line in
                    self.inside("cat", "/lib/systemd/system/millrace.service").splitlines() if "=" in line)
        log = self.folder / "log"
        with open(log, "w") as out:
            server = subprocess.Popen(["chroot", f"--userspec={unit['User']}:{unit['Group']}", self.root,
                                       "env", "-i", "PATH=/usr/bin:/bin", unit["Environment"], *unit["ExecStart"].split()],
                                      stdout=out, stderr=out)
        self.addCleanup(server.kill)
        await_true(log.read_text, lambda: "is ready" in log.read_text() or server.poll() is not None)
        self.assertIn("data /var/lib/millrace,", log.read_text())
        return server

    def test_records_and_settings_outlast_upgrade_and_removal(self):
        self.inside("dpkg", "--no-triggers", "-i", "/millrace.deb")
        self.assertEqual(self.inside("systemd-analyze", "verify", "millrace.service"), "")
        self.assertIn("millrace cluster balance", self.inside("zcat", "/usr/share/man/man1/millrace.1.gz"))
        self.assertNotIn("chaos", self.inside("cat", "/usr/share/bash-completion/completions/millrace"))
        server = self.serve()
        sh("kcat", "-b", "127.0.0.1:9092", "-P", "-t", "kept", input="hello\n")
        server.terminate()
        self.assertEqual(server.wait(), 0)
        settings = self.root / "etc/millrace/server.properties"
        settings.write_text(settings.read_text() + "num.partitions=7\n")

        self.inside("dpkg", "--no-triggers", "-i", "/millrace.deb")

        self.assertIn("num.partitions=7", settings.read_text())
        self.assertEqual(self.inside("stat", "-c", "%G %a", "/etc/millrace/server.properties"), "millrace 640\n")
        server = self.serve()
        self.assertEqual(self.inside("millrace", "consume", "kept"), "hello\n")
        server.terminate()
        server.wait()

        self.inside("dpkg", "--no-triggers", "--purge", "millrace")

        self.assertFalse((self.root / "usr/lib/millrace").exists())
        self.assertTrue((self.root / "var/lib/millrace/kept-0").is_dir())
