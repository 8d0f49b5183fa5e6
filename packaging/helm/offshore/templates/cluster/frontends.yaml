{{- $cluster := .Values.cluster }}
{{- range $role, $host := $cluster.ingress.hosts }}
{{- if and $cluster.enabled (get $cluster $role).replicas }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $labels := include "offshore.labels" (list $ $role) }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}, labels: {{ $labels }} }
spec:
  selector: {{ $labels }}
  ports: [{ name: http, port: {{ get (include "offshore.ports" $ | fromJson) $role }} }]
{{- if $host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: {{ $name }}, labels: {{ $labels }}, annotations: {{ toJson $cluster.ingress.annotations }} }
spec:
  {{- with $cluster.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls: [{ hosts: [{{ quote $host }}], secretName: {{ quote $cluster.ingress.tlsSecretName }} }]
  rules:
    - host: {{ quote $host }}
      http:
        paths: [{ path: /, pathType: Prefix, backend: { service: { name: {{ $name }}, port: { name: http } } } }]
{{- end }}
{{- end }}
{{- end }}
