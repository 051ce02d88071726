"""Produces to a topic and reads it as a group, with librdkafka, until SIGTERM.

Usage: steady.py BOOTSTRAP TOPIC PREFIX. Prints "acked VALUE", "read VALUE" and "failed REASON".
"""
import itertools
import signal
import sys
import time

from confluent_kafka import Consumer, Producer

bootstrap, topic, prefix = sys.argv[1:]
stopped = []
signal.signal(signal.SIGTERM, lambda *_: stopped.append(True))


def report(error, record):
    print(f"failed {error}" if error else f"acked {record.value().decode()}", flush=True)


common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 1000}
producer = Producer({**common, "enable.idempotence": True, "compression.type": "snappy"})
consumer = Consumer({**common, "group.id": "librdkafka", "auto.offset.reset": "earliest"})
consumer.subscribe([topic])
for number in itertools.takewhile(lambda _: not stopped, itertools.count()):
    producer.produce(topic, f"word {prefix}{number}", on_delivery=report)
    producer.poll(0)
    for record in consumer.consume(1000, 0.1):
        if not record.error():
            print(f"read {record.value().decode()}", flush=True)
    time.sleep(0.1)
producer.flush()
consumer.close()
