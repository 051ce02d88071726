apiVersion: v2
name: millrace
description: A streaming log that speaks the Kafka protocol
type: application
version: 0.1.0
appVersion: latest
kubeVersion: ">=1.27.0-0"
