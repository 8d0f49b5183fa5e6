# docs/kubernetes.md describes the installation. The cluster and the driver each work without the other.

image:
  # Required: where you pushed the image of this project's Dockerfile.
  repository: ""
  # Defaults to the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

cluster:
  enabled: true
  # A Secret that you create, with the output of `offshore secret make` in its entry "secret".
  secretName: offshore-secret
  # Required: a StorageClass of local disks, such as local-path on k3s.
  storageClass: ""
  # required: at most one tracker and one seeder on each host. preferred: for trials on fewer hosts.
  spread: required
  # For mounts and shells outside Kubernetes, which must reach every node.
  hostNetwork: false
  domain: cluster.local
  # `args` adds options of the role, such as --zone=attic. `size` cannot be changed after the installation.
  # Keep the requests: a pod without them gets almost no processor time on a busy host, and is evicted first.
  tracker:
    replicas: 3
    size: 10Gi
    resources: { requests: { cpu: 100m, memory: 256Mi } }
    args: []
    nodeSelector: {}
    tolerations: []
  seeder:
    replicas: 3
    size: 100Gi
    resources: { requests: { cpu: 100m, memory: 256Mi } }
    args: []
    nodeSelector: {}
    tolerations: []
  gateway:
    replicas: 1
    size: 100Mi
    resources: { requests: { cpu: 100m, memory: 128Mi } }
    args: []
    nodeSelector: {}
    tolerations: []
  s3:
    replicas: 1
    size: 100Mi
    resources: { requests: { cpu: 100m, memory: 128Mi } }
    args: []
    nodeSelector: {}
    tolerations: []
  # An Ingress is created if a host is set.
  ingress:
    hosts: { gateway: "", s3: "" }
    className: ""
    tlsSecretName: ""
    annotations: {}

driver:
  enabled: true
  name: csi.offshore
  # Without this chart's cluster: a Secret with keys in its entries "controller" and "node".
  keysSecretName: ""
  kubeletDirectory: /var/lib/kubelet
  # Added to `offshore mount`, such as --timeout=2m.
  mountArgs: []
  # For the mounter and the node plugin.
  nodeSelector: { kubernetes.io/os: linux }
  tolerations: [{ operator: Exists }]
  # Requires the VolumeSnapshot CRDs and their controller.
  snapshots: false
  # Kubernetes cannot change a StorageClass, so delete it before you change these. Existing volumes are not affected.
  storageClass:
    name: offshore
    reclaimPolicy: Delete
    # `class`, such as copies=2 or ec=4+2, and `retention`, such as 7d.
    parameters: {}
  sidecars:
    provisioner: registry.k8s.io/sig-storage/csi-provisioner:v6.4.1
    resizer: registry.k8s.io/sig-storage/csi-resizer:v2.3.1
    snapshotter: registry.k8s.io/sig-storage/csi-snapshotter:v8.7.1
