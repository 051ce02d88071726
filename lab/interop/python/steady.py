"""Produces to a topic and reads it as a group, with librdkafka, until SIGTERM.

Usage: steady.py BOOTSTRAP TOPIC PREFIX. Prints "acked VALUE", "read VALUE" and "failed REASON".
"""
import itertools
import signal
import sys
import time

from confluent_kafka import Consumer, Producer, libversion

bootstrap, topic, prefix = sys.argv[1:]
stopped = []
signal.signal(signal.SIGTERM, lambda *_: stopped.append(True))


def report(error, record):
    print(f"failed {error}" if error else f"acked {record.value().decode()}", flush=True)


common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 1000}
producer = Producer({**common, "enable.idempotence": True, "compression.type": "snappy"})
consumer = Consumer({**common, "group.id": "librdkafka", "auto.offset.reset": "earliest"})
consumer.subscribe([topic])
# Before 2.3, librdkafka fails for good if a batch that may have been stored was not, and the next
# one is refused as out of order (its issue 4438). A broker that is killed can cause that.
pipelines = libversion()[1] >= 0x02030000
for number in itertools.takewhile(lambda _: not stopped, itertools.count()):
    producer.poll(0)
    if pipelines or len(producer) == 0:
        producer.produce(topic, f"word {prefix}{number}", on_delivery=report)
    for record in consumer.consume(1000, 0.1):
        if not record.error():
            print(f"read {record.value().decode()}", flush=True)
    time.sleep(0.1)
producer.flush()
consumer.close()
