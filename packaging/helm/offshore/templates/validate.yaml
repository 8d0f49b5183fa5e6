{{- /* The rules that values.schema.json cannot explain. */}}
{{- $cluster := .Values.cluster }}
{{- $driver := .Values.driver }}
{{- if not .Values.image.repository }}
  {{- fail "image.repository is required: build the project's Dockerfile, and push the image to your registry" }}
{{- else if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
  {{- fail "The release name must begin with a letter, and have at most 40 letters, digits and hyphens" }}
{{- else if not (or $cluster.enabled $driver.enabled) }}
  {{- fail "cluster.enabled or driver.enabled must be true" }}
{{- else if not $cluster.enabled }}
  {{- if not $driver.keysSecretName }}
    {{- fail "driver.keysSecretName is required when cluster.enabled is false" }}
  {{- end }}
{{- else if not $cluster.storageClass }}
  {{- fail "cluster.storageClass is required: name a StorageClass of local disks, such as local-path" }}
{{- else if eq $cluster.storageClass $driver.storageClass.name }}
  {{- fail "cluster.storageClass cannot be the driver's class, because the cluster cannot store its data on itself" }}
{{- else }}
  {{- range $role, $host := $cluster.ingress.hosts }}
    {{- if and $host (not (get $cluster $role).replicas) }}
      {{- fail (printf "cluster.ingress.hosts.%s requires cluster.%s.replicas to be at least 1" $role $role) }}
    {{- end }}
  {{- end }}
{{- end }}
