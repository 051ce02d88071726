"""What programs do with confluent-kafka, which is librdkafka, from the first topic to transactions.

Usage: confluent.py BOOTSTRAP USER PASSWORD. Ends with an exception at what is not as it should be.
"""
import os
import sys
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

bootstrap, user, password = sys.argv[1:]


def login(**more):
    settings = {"bootstrap.servers": bootstrap, "security.protocol": "SASL_PLAINTEXT",
                "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": user, "sasl.password": password}
    return {**settings, **{name.replace("_", "."): value for name, value in more.items()}}


def error(action):
    try:
        action()
    except KafkaException as e:
        return e.args[0].code()
    return None


def done(futures):
    return [future.result(30) for future in futures.values()]


def send(producer, *records):
    """Sends (topic, keywords) and returns the partition and offset of each, or its error."""
    receipts = []
    for topic, record in records:
        producer.produce(
            topic, **record,
            on_delivery=lambda failed, sent: receipts.append(
                failed.code() if failed else (sent.partition(), sent.offset())))
    assert producer.flush(30) == 0
    return receipts


def read(consumer, count):
    records, end = [], time.monotonic() + 60
    while len(records) < count:
        assert time.monotonic() < end, f"{len(records)} records of {count}"
        record = consumer.poll(0.1)
        if record is not None:
            assert record.error() is None, record.error()
            records.append(record)
    return records


admin = AdminClient(login(sasl_mechanism="PLAIN"))
topics = [NewTopic("colours", 2, 1, config={"max.message.bytes": "100000"}), NewTopic("steps", 4, 1)]
done(admin.create_topics(topics))
assert error(lambda: done(admin.create_topics(topics))) == KafkaError.TOPIC_ALREADY_EXISTS
done(admin.create_partitions([NewPartitions("colours", 3)]))
assert len(admin.list_topics("colours", 30).topics["colours"].partitions) == 3
(settings,) = done(admin.describe_configs([ConfigResource("topic", "colours")]))
assert settings["max.message.bytes"].value == "100000"

start = 1_700_000_000_000
producer = Producer(login(enable_idempotence=True, compression_type="zstd", message_max_bytes=1_000_000))
sent = [(b"sky", b"blue", [("at", b"noon"), ("at", None)]), (None, b"", None), (b"sky", None, None)]
receipts = send(producer, *(
    ("colours", dict(key=key, value=value, headers=headers or [], partition=2, timestamp=start + i))
    for i, (key, value, headers) in enumerate(sent)))
assert receipts == [(2, 0), (2, 1), (2, 2)], receipts
assert send(producer, ("colours", dict(value=os.urandom(200_000)))) == [KafkaError.MSG_SIZE_TOO_LARGE]

reader = Consumer(login(group_id="reader"))
reader.assign([TopicPartition("colours", 2, 0)])
assert [(each.key(), each.value(), each.headers()) for each in read(reader, 3)] == sent
assert reader.offsets_for_times([TopicPartition("colours", 2, start + 1)], 30)[0].offset == 1
assert reader.get_watermark_offsets(TopicPartition("colours", 2), 30) == (0, 3)
reader.close()


def member():
    consumer = Consumer(login(
        group_id="walkers", auto_offset_reset="earliest", enable_auto_commit=False, isolation_level="read_committed",
        partition_assignment_strategy="cooperative-sticky", heartbeat_interval_ms=200))
    consumer.subscribe(["steps"])
    return consumer


def share(*members):
    """Lets the members settle; what they read meanwhile is none of the test's."""
    end = time.monotonic() + 60
    while any(len(each.assignment()) != 4 // len(members) for each in members):
        assert time.monotonic() < end, [each.assignment() for each in members]
        for each in members:
            assert each.poll(0.02) is None


first, second = member(), member()
share(first, second)
first.close()
share(second)
steps = Producer(login(transactional_id="walk"))
steps.init_transactions(30)
for values, ends in (["1", "2"], steps.commit_transaction), (["lost"], steps.abort_transaction):
    steps.begin_transaction()
    send(steps, *(("steps", dict(key=value, value=value)) for value in values))
    ends(30)
assert sorted(each.value() for each in read(second, 2)) == [b"1", b"2"]
steps.begin_transaction()
send(steps, ("steps", dict(value="3")))
steps.send_offsets_to_transaction(second.position(second.assignment()), second.consumer_group_metadata(), 30)
steps.commit_transaction(30)
second.close()
third = member()
assert [each.value() for each in read(third, 1)] == [b"3"]
third.close()

failures = []
stranger = Producer(
    {**login(sasl_password="wrong"), "error_cb": lambda failed: failures.append(failed.code())})
while KafkaError._AUTHENTICATION not in failures:
    stranger.poll(1)
done(admin.delete_topics(["colours", "steps"]))
