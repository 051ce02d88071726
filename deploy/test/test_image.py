"""The image under the conventions of the three images that it replaces."""
import yaml

from sandbox import CHECKOUT, START, Container, ContainerTest, sh

QUICK_GROUPS = {"MILLRACE_GROUP_INITIAL_REBALANCE_DELAY_MS": "0", "MILLRACE_OFFSETS_TOPIC_NUM_PARTITIONS": "1"}


class ImageTest(ContainerTest):
    def start(self, environment, mounts=None, name="kafka"):
        return Container(self, name, {**QUICK_GROUPS, **environment}, mounts).launch().await_line()

    def test_without_variables_it_serves_the_host_and_other_containers(self):
        broker = self.start({})
        self.publish(9092, broker, 9092)
        other = Container(self, "other")

        self.round_trip(sh, "localhost:9092", topic="host")
        self.round_trip(other.exec, "kafka:9092", topic="other")

        self.assertIn("at localhost:9092", sh("kcat", "-L", "-b", "localhost:9092"))
        self.assertIn(f"at {broker.address}:9092", other.exec("kcat", "-L", "-b", "kafka:9092"))
        self.assertEqual(other.exec("/opt/kafka/bin/kafka-topics.sh", "--bootstrap-server", "kafka:9092",
                                    "--list", "--exclude-internal"), "host\nother\n")
        self.assertNotIn("chaos", other.exec("millrace", "--help"))
        self.assertEqual(broker.stop(), 0)

    def test_the_codecs_load_without_a_writable_tmp(self):
        read_only = self.volume()
        read_only.chmod(0o555)
        broker = self.start({}, {"/tmp": read_only})
        for codec in "zstd", "snappy", "lz4":
            broker.exec("kcat", "-b", "localhost:9092", "-P", "-t", "t", "-z", codec, input=codec * 100 + "\n")
        self.assertEqual(len(broker.exec("kcat", "-b", "localhost:9092", "-C", "-t", "t", "-eq").split()), 3)

    def test_the_aot_cache_is_in_effect(self):
        # With this flag, a cache that cannot be used ends the JVM.
        log = self.start({"MILLRACE_JAVA_OPTS": "-XX:AOTMode=on -Xlog:class+load"}).log.read_text()
        self.assertIn("io.millrace.broker.BrokerServer source: shared objects file", log)

    def test_the_sequence_of_testcontainers(self):
        broker = Container(self, "kafka", {
            **QUICK_GROUPS,
            "CLUSTER_ID": "dGVzdGNvbnRhaW5lcnMwMQ",
            "KAFKA_LISTENERS": "PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093,CONTROLLER://0.0.0.0:9094,TC-0://kafka:19092",
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TC-0:PLAINTEXT",
            "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER",
            "KAFKA_PROCESS_ROLES": "broker,controller",
            "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
            "KAFKA_NODE_ID": "1",
            "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094",
            "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": "9223372036854775807"})
        broker.launch("sh", "-c", "while [ ! -f /tmp/start.sh ]; do sleep 0.1; done; /tmp/start.sh")
        self.publish(32768, broker, 9092)
        script = broker.mounts["/tmp"] / "copying"
        script.write_text("#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS="
                          f"PLAINTEXT://localhost:32768,BROKER://kafka:9093,TC-0://kafka:19092\n{START} \n")
        script.chmod(0o777)
        script.rename(script.with_name("start.sh"))

        broker.await_line("Transitioning from RECOVERY to RUNNING")

        self.round_trip(sh, "localhost:32768")

    def test_secrets_and_a_jaas_file_as_confluent_has_them(self):
        secrets = self.certificate("kafka")
        sh("openssl", "pkcs12", "-export", "-inkey", secrets / "tls.key", "-in", secrets / "tls.crt",
           "-passout", "pass:secret", "-out", secrets / "store.p12")
        (secrets / "store.p12").chmod(0o644)
        (secrets / "password").write_text("secret\n")
        (secrets / "jaas.conf").write_text("KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule"
                                           ' required user_alice="wonder"; };')
        broker = self.start({
            "KAFKA_BROKER_ID": "1",
            "KAFKA_ZOOKEEPER_CONNECT": "zookeeper:2181",
            "KAFKA_ADVERTISED_LISTENERS": "SASL_SSL://kafka:9092",
            "KAFKA_SASL_ENABLED_MECHANISMS": "PLAIN",
            "KAFKA_SSL_KEYSTORE_FILENAME": "store.p12",
            "KAFKA_SSL_KEYSTORE_CREDENTIALS": "password",
            "KAFKA_HEAP_OPTS": "-Xms128m -Xmx256m",
            "KAFKA_OPTS": "-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf",
        }, {"/etc/kafka/secrets": secrets})

        self.round_trip(broker.exec, "kafka:9092", "security.protocol=SASL_SSL", "sasl.mechanism=PLAIN",
                        "ssl.ca.location=/etc/kafka/secrets/ca.crt", "sasl.username=alice", "sasl.password=wonder")

    def test_users_and_the_volume_as_bitnami_has_them(self):
        volume = self.volume()
        broker = self.start({
            "KAFKA_CFG_NODE_ID": "0",
            "KAFKA_CFG_PROCESS_ROLES": "controller,broker",
            "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS": "0@kafka:9093",
            "KAFKA_CFG_LISTENERS": "SASL_PLAINTEXT://:9092,CONTROLLER://:9093",
            "KAFKA_CFG_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
            "KAFKA_CFG_INTER_BROKER_LISTENER_NAME": "SASL_PLAINTEXT",
            "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL": "PLAIN",
            "KAFKA_INTER_BROKER_PASSWORD": "between",
            "KAFKA_CLIENT_USERS": "alice,bob",
            "KAFKA_CLIENT_PASSWORDS": "wonder,builder",
        }, {"/bitnami": volume})

        self.round_trip(broker.exec, "kafka:9092", "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256",
                        "sasl.username=bob", "sasl.password=builder")
        self.assertTrue((volume / "kafka/data/t-0").is_dir())

    def test_the_compose_file_for_three_nodes(self):
        services = yaml.safe_load((CHECKOUT / "deploy/compose/cluster.yaml").read_text())["services"]
        nodes = [Container(self, name, {**QUICK_GROUPS, **each["environment"]}) for name, each in services.items()]
        for node in nodes:
            _, port, inner_port = services[node.name]["ports"][0].split(":")
            self.publish(port, node.launch(), inner_port)
        for node in nodes:
            node.await_line()

        self.round_trip(sh, "localhost:29092")
        nodes[0].exec(*services["node-1"]["healthcheck"]["test"][1:])
