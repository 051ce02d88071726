"""What programs do with kafka-python, from the first topic to a group that goes on where it was.

Usage: kafka_python.py BOOTSTRAP USER PASSWORD. Ends with an exception at what is not as it should be.
"""
import os
import sys
import threading
import time

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType, NewPartitions, NewTopic
from kafka.errors import KafkaError, MessageSizeTooLargeError, TopicAlreadyExistsError

bootstrap, user, password = sys.argv[1:]


def login(mechanism="SCRAM-SHA-256", secret=password):
    return dict(bootstrap_servers=bootstrap, security_protocol="SASL_PLAINTEXT", sasl_mechanism=mechanism,
                sasl_plain_username=user, sasl_plain_password=secret)


def until(what, condition):
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end, f"in vain: {what}"
        time.sleep(0.01)


def fails(error, action):
    try:
        action()
    except error:
        return
    raise AssertionError(f"no {error.__name__}")


class Member(threading.Thread):
    """A consumer of a group in a thread of its own, since it waits for the others when it joins."""

    def __init__(self, topic, got):
        super().__init__(daemon=True)
        self.consumer = KafkaConsumer(
            topic, **login("PLAIN"), group_id="shop", auto_offset_reset="earliest", enable_auto_commit=False,
            session_timeout_ms=10000, heartbeat_interval_ms=200)
        self.got, self.owned, self.leaving = got, 0, False
        self.start()

    def run(self):
        while not self.leaving:
            for records in self.consumer.poll(50).values():
                self.got += [int(record.value) for record in records]
                self.consumer.commit()
            self.owned = len(self.consumer.assignment())
        self.consumer.close()

    def leave(self):
        self.leaving = True
        self.join()


def produce_as_a_stranger():
    KafkaProducer(**login(secret="wrong"), api_version_auto_timeout_ms=500, max_block_ms=500).send("fruit", b"")


fails(KafkaError, produce_as_a_stranger)

admin = KafkaAdminClient(**login("SCRAM-SHA-512"))
fruit = NewTopic("fruit", 3, 1, topic_configs={"max.message.bytes": "100000"})
admin.create_topics([fruit])
fails(TopicAlreadyExistsError, lambda: admin.create_topics([fruit]))
admin.create_partitions({"fruit": NewPartitions(4)})
known, unknown = admin.describe_topics(["fruit", "nowhere"])
assert len(known["partitions"]) == 4 and unknown["error_code"] == 3, (known, unknown)
assert "max.message.bytes" in str(admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, "fruit")]))

start = 1_700_000_000_000
producer = KafkaProducer(**login(), compression_type="gzip", max_request_size=1_000_000)
sent = [(b"pear", b"green", [("shop", b"north"), ("shop", b"")]), (None, b"", []), (b"pear", None, [])]
for i, (key, value, headers) in enumerate(sent):
    receipt = producer.send("fruit", value, key, headers, partition=3, timestamp_ms=start + i).get(30)
    assert (receipt.partition, receipt.offset) == (3, i), receipt
fails(MessageSizeTooLargeError, lambda: producer.send("fruit", os.urandom(200_000), partition=3).get(30))

reader = KafkaConsumer(**login())
last = TopicPartition("fruit", 3)
reader.assign([last])
reader.seek_to_beginning(last)
read = [next(reader) for _ in sent]
assert [(each.key, each.value, each.headers) for each in read] == sent, read
assert reader.offsets_for_times({last: start + 1})[last].offset == 1
assert reader.end_offsets([last]) == {last: 3}
reader.close()

admin.create_topics([NewTopic("orders", 4, 1)])
got = []


def order(numbers):
    for number in numbers:
        producer.send("orders", b"%d" % number, b"%d" % number)
    producer.flush()


order(range(100))
first = Member("orders", got)
until("the first member gets all", lambda: len(got) == 100)
second = Member("orders", got)
until("two members share", lambda: first.owned == second.owned == 2)
first.leave()
until("the other one takes over", lambda: second.owned == 4)
order(range(100, 200))
until("it gets all", lambda: len(got) == 200)
second.leave()
order(range(200, 300))
third = Member("orders", got)
until("the next one goes on where they were", lambda: len(got) >= 300)
third.leave()
assert sorted(got) == list(range(300)), sorted(got)

producer.close()
admin.delete_consumer_groups(["shop"])
admin.delete_topics(["fruit", "orders"])
admin.close()
