{{/* Takes the root context and a component. */}}
{{- define "offshore.labels" -}}
{{ dict "app.kubernetes.io/name" "offshore" "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{- define "offshore.image" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* Service links would add variables that begin with OFFSHORE_, which the program reads as options. */}}
{{- define "offshore.pod" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
{{- end }}

{{/* With the default policy, every start would make the key files readable by the group. */}}
{{- define "offshore.restrictedPod" -}}
{{ include "offshore.pod" . }}
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "offshore.restrictedContainer" -}}
securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{- define "offshore.ports" -}}
{ "tracker": 7000, "seeder": 7101, "gateway": 7200, "s3": 7100 }
{{- end }}

{{/* Takes the root context, a role and a pod's name. */}}
{{- define "offshore.url" -}}
{{- $root := first . }}{{ $role := index . 1 -}}
http://{{ last . }}.{{ $root.Release.Name }}-{{ $role }}s.{{ $root.Release.Namespace }}.svc.{{ $root.Values.cluster.domain }}:{{ get (include "offshore.ports" . | fromJson) $role }}
{{- end }}

{{- define "offshore.peers" -}}
{{- range $at := until (int .Values.cluster.tracker.replicas) }}
{{- $pod := printf "%s-tracker-%d" $.Release.Name $at }}
{{- if $at }},{{ end }}{{ $pod }}={{ include "offshore.url" (list $ "tracker" $pod) }}
{{- end }}
{{- end }}

{{- define "offshore.trackers" -}}
{{ regexReplaceAll "[^,=]+=" (include "offshore.peers" .) "" }}
{{- end }}

{{/* Takes the root context and an entry of the Secret. OFFSHORE_KEY_FILE would refuse a file that its group can read. */}}
{{- define "offshore.key" -}}
{{- $root := first . -}}
- name: OFFSHORE_KEY
  valueFrom:
    secretKeyRef: { name: {{ $root.Values.driver.keysSecretName | default (printf "%s-keys" $root.Release.Name) | quote }}, key: {{ last . }} }
{{- end }}
