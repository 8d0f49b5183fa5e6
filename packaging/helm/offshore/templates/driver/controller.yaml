{{- if .Values.driver.enabled }}
{{- $name := printf "%s-controller" .Release.Name }}
{{- $labels := include "offshore.labels" (list . "controller") }}
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $name }}, labels: {{ $labels }} }
---
# Only the sidecars use these rights.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ quote .Values.driver.name }}, labels: {{ $labels }} }
rules:
  - { apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, watch, create, patch, delete] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, update] }
  - { apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch] }
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [events], verbs: [create, patch] }
  - { apiGroups: [storage.k8s.io], resources: [storageclasses, volumeattributesclasses], verbs: [get, list, watch] }
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses, volumesnapshots, volumesnapshotcontents]
    verbs: [get, list, watch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots, volumesnapshotcontents, volumesnapshotcontents/status]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ quote .Values.driver.name }}, labels: {{ $labels }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote .Values.driver.name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }} }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ $name }}, labels: {{ $labels }} }
spec:
  # Running pods do not need the controller, so one replica is enough.
  strategy: { type: Recreate }
  selector: { matchLabels: {{ $labels }} }
  template:
    metadata: { labels: {{ $labels }} }
    spec:
      {{- include "offshore.restrictedPod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      containers:
        - name: controller
          {{- include "offshore.image" . | nindent 10 }}
          {{- include "offshore.restrictedContainer" . | nindent 10 }}
          resources: { requests: { cpu: 50m, memory: 64Mi } }
          args: [csi, controller, --socket=/csi/csi.sock, --name={{ .Values.driver.name }}]
          env: {{- include "offshore.key" (list . "controller") | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{ name: socket, mountPath: /csi }]
        {{- range $sidecar, $image := .Values.driver.sidecars }}
        {{- if or $.Values.driver.snapshots (ne $sidecar "snapshotter") }}
        - name: {{ $sidecar }}
          image: {{ quote $image }}
          {{- include "offshore.restrictedContainer" $ | nindent 10 }}
          args:
            - --csi-address=/csi/csi.sock
            # Longer than the controller's own timeout, so that its message reaches the claim's events.
            - --timeout=2m
            {{- if eq $sidecar "resizer" }}
            - --handle-volume-inuse-error=false
            {{- end }}
          volumeMounts: [{ name: socket, mountPath: /csi }]
        {{- end }}
        {{- end }}
      volumes: [{ name: socket, emptyDir: {} }]
{{- end }}
