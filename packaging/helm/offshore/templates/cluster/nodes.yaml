{{- $cluster := .Values.cluster }}
{{- range $role, $port := include "offshore.ports" . | fromJson }}
{{- $values := get $cluster $role }}
{{- if and $cluster.enabled $values.replicas }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $labels := include "offshore.labels" (list $ $role) }}
{{- $trackers := include "offshore.trackers" $ }}
{{- $holdsData := has $role (list "tracker" "seeder") }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}s, labels: {{ $labels }} }
spec:
  clusterIP: None
  # Trackers become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports: [{ name: node, port: {{ $port }} }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ $name }}, labels: {{ $labels }} }
spec:
  maxUnavailable: 1
  selector: { matchLabels: {{ $labels }} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $name }}, labels: {{ $labels }} }
spec:
  serviceName: {{ $name }}s
  replicas: {{ $values.replicas }}
  podManagementPolicy: Parallel
  selector: { matchLabels: {{ $labels }} }
  volumeClaimTemplates:
    - metadata: { name: disk }
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: {{ quote $cluster.storageClass }}
        resources: { requests: { storage: {{ $values.size }} } }
  template:
    metadata:
      labels: {{ $labels }}
      annotations: { kubectl.kubernetes.io/default-container: {{ $role }} }
    spec:
      {{- include "offshore.restrictedPod" $ | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45
      {{- if $cluster.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      nodeSelector: {{ toJson $values.nodeSelector }}
      tolerations: {{ toJson $values.tolerations }}
      affinity:
        podAntiAffinity:
          {{- $term := printf "{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: %s } }" $labels }}
          {{- if and $holdsData (eq $cluster.spread "required") }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ $term }} }]
          {{- end }}
      initContainers:
        - name: init
          {{- include "offshore.image" $ | nindent 10 }}
          {{- include "offshore.restrictedContainer" $ | nindent 10 }}
          args:
            - kubernetes
            - init
            - --role={{ $role }}
            - --id=$(POD)
            - --disk=/disk
            - --invitations=/invitations
            - --secret=/secret/secret
            - --trackers={{ $trackers }}
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: disk, mountPath: /disk }
            - { name: invitations, mountPath: /invitations }
            {{- if eq $role "tracker" }}
            - { name: secret, mountPath: /secret }
            {{- end }}
      containers:
        - name: {{ $role }}
          {{- include "offshore.image" $ | nindent 10 }}
          {{- include "offshore.restrictedContainer" $ | nindent 10 }}
          {{- if eq $role "tracker" }}
          command: [sh, -c, 'test ! -e /disk/join || set -- "$@" --join; exec offshore "$@"', sh]
          {{- end }}
          args:
            - --role={{ $role }}
            - --id=$(POD)
            - --data=/disk/data
            - --listen=:{{ $port }}
            - --advertise={{ include "offshore.url" (list $ $role "$(POD)") }}
            {{- if eq $role "tracker" }}
            - --peers={{ include "offshore.peers" $ }}
            - --require-secret
            {{- else }}
            - --trackers={{ $trackers }}
            {{- end }}
            {{- if eq $role "seeder" }}
            # With the pod's name, all copies of a chunk could be placed on one machine.
            - --host=$(NODE)
            # Many provisioners of local volumes do not enforce the size.
            - --capacity={{ trimSuffix "i" $values.size }}
            {{- end }}
            {{- if not $holdsData }}
            {{- $service := printf "%s.%s" $name $.Release.Namespace }}
            - --allowed-hosts={{ $service }},{{ $service }}.svc,{{ $service }}.svc.{{ $cluster.domain }}
            {{- end }}
            {{- with get $cluster.ingress.hosts $role }}
            - --public-url=https://{{ . }}
            {{- end }}
            {{- range $values.args }}
            - {{ quote . }}
            {{- end }}
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: HOME, value: /tmp }
            {{- if eq $role "tracker" }}
            # For the shell, by kubectl exec.
            - { name: OFFSHORE_TRACKER, value: {{ quote $trackers }} }
            {{- end }}
          ports: [{ name: node, containerPort: {{ $port }} }]
          resources: {{ toJson $values.resources }}
          # A tracker verifies its whole state at the start.
          startupProbe: { httpGet: { path: /healthz, port: node }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 900 }
          livenessProbe: { httpGet: { path: /healthz, port: node }, timeoutSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: "/readyz?copies", port: node }, periodSeconds: 5, timeoutSeconds: 5 }
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: disk, mountPath: /disk }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: { medium: Memory } }
        - { name: invitations, secret: { secretName: {{ $.Release.Name }}-invitations } }
        {{- if eq $role "tracker" }}
        - { name: secret, secret: { secretName: {{ quote $cluster.secretName }}, optional: true } }
        {{- end }}
{{- end }}
{{- end }}
