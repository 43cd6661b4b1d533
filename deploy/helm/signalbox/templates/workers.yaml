{{- if .Values.workers.replicas }}
{{- $name := printf "%s-worker" (include "signalbox.name" .) }}
{{- $own := .Values.workers }}
{{- $selector := set (include "signalbox.selector" . | fromYaml) "app.kubernetes.io/component" "worker" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
data: {{- include "signalbox.workerFiles" . | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
spec:
  replicas: {{ $own.replicas }}
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (deepCopy $selector) $own.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/config" (include "signalbox.workerFiles" . | sha256sum)) $own.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "signalbox.podFields" (dict "root" . "own" $own) | nindent 6 }}
      containers:
        - name: worker
          image: {{ $own.image | default (include "signalbox.image" .) | quote }}
          args: [worker, --config=/etc/signalbox/config/worker.yaml]
          # A worker opens no port. It gets its certificate when it has joined.
          readinessProbe:
            exec: {command: [test, -s, /var/lib/signalbox/data/tls/node.pem]}
            periodSeconds: 5
            timeoutSeconds: 10
          {{- include "signalbox.containerFields" (dict "root" . "own" $own "mounts" list) | nindent 10 }}
      volumes:
        - {name: data, emptyDir: {}}
        - {name: config, configMap: {name: {{ $name }}}}
        - name: bootstrap
          secret:
            secretName: {{ include "signalbox.bootstrapSecret" . | quote }}
            defaultMode: 288 # 0440
            items: [{key: ca.crt, path: ca.crt}, {key: worker.secret, path: worker.secret}]
        - {name: tmp, emptyDir: {}}
        {{- range $own.volumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
