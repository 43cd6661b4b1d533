{{- if or .Values.workers.replicas .Values.workers.autoscaling.prometheusUrl }}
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
  {{- if not $own.autoscaling.prometheusUrl }}
  replicas: {{ $own.replicas }}
  {{- end }}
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
{{- with $own.autoscaling.prometheusUrl }}
{{- if not $.Values.monitoring.enabled }}
{{- fail "workers.autoscaling needs monitoring.enabled" }}
{{- end }}
{{- $series := printf "{namespace=%q, runs_on=%q}" $.Release.Namespace $own.autoscaling.runsOn }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" $ | nindent 4 }}
spec:
  scaleTargetRef: {name: {{ $name }}}
  minReplicaCount: {{ $own.autoscaling.minReplicas }}
  maxReplicaCount: {{ $own.autoscaling.maxReplicas }}
  triggers:
    - type: prometheus
      metadata:
        serverAddress: {{ quote . }}
        # Every server reports the whole cluster. The threshold is the number of tasks for one worker.
        query: {{ printf "max(signalbox_waiting_tasks%s + signalbox_running_tasks%s) or vector(0)" $series $series | quote }}
        threshold: {{ $own.config.worker.slots | quote }}
{{- end }}
{{- end }}
