{{- if .Values.cluster.enabled }}
{{- $release := .Release.Name }}
{{- $labels := include "offshore.labels" (list . "prepare") }}
{{- $nodes := list }}
{{- range $role, $_ := include "offshore.ports" . | fromJson }}
  {{- range until (int (get $.Values.cluster $role).replicas) }}
    {{- $nodes = append $nodes (printf "%s=%s-%s-%d" $role $release $role .) }}
  {{- end }}
{{- end }}
# The Job fills both Secrets. They exist beforehand, so that it needs no right to create Secrets.
apiVersion: v1
kind: Secret
metadata: { name: {{ $release }}-keys, labels: {{ $labels }}, annotations: { helm.sh/resource-policy: keep } }
---
apiVersion: v1
kind: Secret
metadata: { name: {{ $release }}-invitations, labels: {{ $labels }} }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ $release }}-prepare, labels: {{ $labels }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $release }}-prepare, labels: {{ $labels }} }
rules:
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ $release }}-keys, {{ $release }}-invitations], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $release }}-prepare, labels: {{ $labels }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $release }}-prepare }
subjects: [{ kind: ServiceAccount, name: {{ $release }}-prepare, namespace: {{ quote .Release.Namespace }} }]
---
# Not a hook: with --wait, the hook and the seeders would wait for each other.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so each upgrade replaces it.
  name: {{ $release }}-prepare-{{ list .Values .Chart.Version .Release.Revision | toJson | sha256sum | trunc 8 }}
  labels: {{ $labels }}
spec:
  backoffLimit: 100
  template:
    metadata: { labels: {{ $labels }} }
    spec:
      {{- include "offshore.restrictedPod" . | nindent 6 }}
      serviceAccountName: {{ $release }}-prepare
      restartPolicy: OnFailure
      tolerations: {{ toJson .Values.cluster.tracker.tolerations }}
      containers:
        - name: prepare
          {{- include "offshore.image" . | nindent 10 }}
          {{- include "offshore.restrictedContainer" . | nindent 10 }}
          resources: { requests: { cpu: 50m, memory: 64Mi } }
          args:
            - kubernetes
            - prepare
            - --keys={{ $release }}-keys
            - --invitations={{ $release }}-invitations
            - --nodes={{ join "," $nodes }}
            - --secret=/secret/secret
            - --trackers={{ include "offshore.trackers" . }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{ name: secret, mountPath: /secret }]
      volumes:
        - { name: secret, secret: { secretName: {{ quote .Values.cluster.secretName }}, optional: true } }
{{- end }}
