"""Reads a topic from its start up to the key "last", by kafka-python, and prints the keys.

Usage: reader.py BOOTSTRAP TOPIC MAX-BYTES
"""
import sys

from kafka import KafkaConsumer

bootstrap, topic, max_bytes = sys.argv[1:]
for record in KafkaConsumer(topic, bootstrap_servers=bootstrap, auto_offset_reset="earliest",
                            max_partition_fetch_bytes=int(max_bytes), consumer_timeout_ms=60000):
    if record.key[0] != 0:  # Version 2.0 shows the markers of transactions as records.
        print(record.key.decode())
    if record.key == b"last":
        break
