{{- $name := include "signalbox.name" . }}
{{- $labels := merge (include "signalbox.labels" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.podMonitor }}
{{- if not .Values.monitoring.enabled }}{{ fail "monitoring.podMonitor needs monitoring.enabled=true" }}{{ end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "signalbox.serverSelector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      # The default is the pod's IP address, which changes with each restart.
      relabelings: [{action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}]
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- toYaml $labels | nindent 4 }}
spec: {{- .Files.Get "files/rules.yaml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  signalbox.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
