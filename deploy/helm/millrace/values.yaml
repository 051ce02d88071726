image:
  # Build deploy/image/Dockerfile, and push it to a registry of yours.
  repository: millrace
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of pods. Before you lower it, run `millrace cluster remove` for the last pods.
replicas: 3
# The first pods also keep the metadata: at most this many.
controllers: 3
# How long a pod that is to stop waits for the others to be in sync. After that it stops anyway.
stopWaitSeconds: 86400

# Broker settings by Kafka's names, such as `num.partitions: 6`. They override the chart's own.
settings: {}
# More environment variables, as in a container's `env`.
env: []

tls:
  # A secret with tls.key, tls.crt and ca.crt in PEM, as cert-manager writes it. The certificate
  # must name *.RELEASE-nodes.NAMESPACE.svc, RELEASE.NAMESPACE.svc and the external hosts.
  existingSecret: ""

auth:
  # A secret with admin-password and node-password. With it, clients and nodes authenticate with
  # SCRAM-SHA-512, and ACLs apply. The user `admin` creates other users with `millrace user add`.
  existingSecret: ""

# Clients outside Kubernetes need an address for each pod.
external:
  enabled: false
  # LoadBalancer or NodePort. Each pod gets a service of this type.
  type: LoadBalancer
  # The name by which clients reach each pod's service; {id} is the pod's number. With NodePort and
  # no host, the address of the pod's Kubernetes node.
  host: ""
  port: 9094
  # With NodePort, pod N gets this port plus N.
  firstNodePort: 30094
  # For the services; {id} is replaced here too.
  annotations: {}
  # Allows external access without tls and auth.
  insecure: false

storage:
  size: 100Gi
  # Default: the cluster's default class.
  className: ""

# The heap is a quarter of the memory limit, and the page cache uses the rest.
resources:
  requests:
    cpu: "1"
    memory: 4Gi
  limits:
    memory: 4Gi

zones:
  # DoNotSchedule insists on an even spread over zones.
  whenUnsatisfiable: ScheduleAnyway

# A Kubernetes node with two pods would be a single point of failure.
onePodPerNode: true
nodeSelector: {}
tolerations: []
podAnnotations: {}
priorityClassName: ""
# On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
