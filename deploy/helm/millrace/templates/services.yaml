# Gives each pod a DNS name. The first start needs the names before any pod is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}-nodes
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - { name: client, port: 9092 }
    - { name: controller, port: 9093 }
    - { name: http, port: 9404 }
---
# The bootstrap address. A pod that is catching up is not ready, but serves clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - { name: client, port: 9092 }
{{- if .Values.external.enabled }}
{{- range $id := until (int .Values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" $ }}-{{ $id }}-external
  labels:
    {{- include "millrace.labels" $ | nindent 4 }}
  {{- with $.Values.external.annotations }}
  annotations:
    {{- range $name, $value := . }}
    {{ $name }}: {{ toString $value | replace "{id}" (toString $id) | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $.Values.external.type }}
  publishNotReadyAddresses: true
  selector:
    {{- include "millrace.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "millrace.name" $ }}-{{ $id }}
  ports:
    - name: external
      port: {{ int $.Values.external.port }}
      targetPort: 9094
      {{- if eq $.Values.external.type "NodePort" }}
      nodePort: {{ add (int $.Values.external.firstNodePort) $id }}
      {{- end }}
{{- end }}
{{- end }}
