{{- with .Values.driver }}
{{- if .enabled }}
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: { name: {{ quote .name }} }
spec: { attachRequired: false, fsGroupPolicy: File }
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: {{ quote .storageClass.name }} }
provisioner: {{ quote .name }}
allowVolumeExpansion: true
reclaimPolicy: {{ .storageClass.reclaimPolicy }}
{{- /* The API server takes an empty map for a forbidden change. */}}
{{- with .storageClass.parameters }}
parameters: {{ toJson . }}
{{- end }}
{{- if .snapshots }}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: { name: {{ quote .storageClass.name }} }
driver: {{ quote .name }}
deletionPolicy: {{ .storageClass.reclaimPolicy }}
{{- end }}
{{- end }}
{{- end }}
