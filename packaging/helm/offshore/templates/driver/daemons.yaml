{{- define "offshore.daemonPod" -}}
{{ include "offshore.pod" . }}
automountServiceAccountToken: false
priorityClassName: system-node-critical
nodeSelector: {{ toJson .Values.driver.nodeSelector }}
tolerations: {{ toJson .Values.driver.tolerations }}
{{- end }}

{{- define "offshore.daemonContainer" -}}
{{ include "offshore.image" . }}
securityContext: { privileged: true, runAsUser: 0, runAsGroup: 0 }
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- with .Values.driver }}
{{- if .enabled }}
{{- $host := printf "%s/plugins/%s" .kubeletDirectory .name }}
{{- $labels := include "offshore.labels" (list $ "mounter") }}
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: {{ $.Release.Name }}-mounter, labels: {{ $labels }} }
spec:
  # When the mounter exits, the pods on its node lose their volumes. So it has no memory limit or liveness probe either.
  updateStrategy: { type: OnDelete }
  selector: { matchLabels: {{ $labels }} }
  template:
    metadata: { labels: {{ $labels }} }
    spec:
      {{- include "offshore.daemonPod" $ | nindent 6 }}
      # FUSE reports a caller's process id only if the mounter can see that process.
      hostPID: true
      terminationGracePeriodSeconds: 45
      containers:
        - name: mounter
          {{- include "offshore.daemonContainer" $ | nindent 10 }}
          # mkdir fails on the dead mount of a killed mounter, which `offshore mount` then removes.
          command: [sh, -c, 'mkdir /host/volumes 2> /dev/null; exec offshore mount "$@" /host/volumes', sh]
          args: {{ concat .mountArgs (list "-o" "root=/volumes,allow_other") | toJson }}
          env: {{- include "offshore.key" (list $ "node") | nindent 12 }}
          resources: { requests: { cpu: 100m, memory: 256Mi } }
          startupProbe:
            exec: { command: [grep, -q, " /host/volumes fuse.offshore ", /proc/mounts] }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          volumeMounts: [{ name: host, mountPath: /host, mountPropagation: Bidirectional }]
      volumes: [{ name: host, hostPath: { path: {{ quote $host }}, type: DirectoryOrCreate } }]
---
{{- $labels = include "offshore.labels" (list $ "plugin") }}
{{- $pods := printf "%s/pods" .kubeletDirectory | quote }}
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: {{ $.Release.Name }}-plugin, labels: {{ $labels }} }
spec:
  selector: { matchLabels: {{ $labels }} }
  template:
    metadata: { labels: {{ $labels }} }
    spec:
      {{- include "offshore.daemonPod" $ | nindent 6 }}
      containers:
        - name: plugin
          {{- include "offshore.daemonContainer" $ | nindent 10 }}
          resources: { requests: { cpu: 50m, memory: 64Mi } }
          args: [csi, node, --socket=/registry/{{ .name }}.sock, --name={{ .name }}, --node=$(NODE), --mount=/host/volumes]
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          volumeMounts:
            - { name: host, mountPath: /host, mountPropagation: HostToContainer }
            - { name: pods, mountPath: {{ $pods }}, mountPropagation: Bidirectional }
            - { name: registry, mountPath: /registry }
      volumes:
        - { name: host, hostPath: { path: {{ quote $host }}, type: DirectoryOrCreate } }
        - { name: pods, hostPath: { path: {{ $pods }}, type: Directory } }
        - { name: registry, hostPath: { path: {{ printf "%s/plugins_registry" .kubeletDirectory | quote }}, type: Directory } }
{{- end }}
{{- end }}
