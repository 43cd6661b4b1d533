{{/* Short enough for the suffixes that Kubernetes adds to the names of pods and revisions. */}}
{{- define "signalbox.name" -}}
{{- $name := contains "signalbox" .Release.Name | ternary .Release.Name (printf "%s-signalbox" .Release.Name) -}}
{{- if gt (len $name) 44 -}}
{{- $name = printf "%s-%s" ($name | trunc 35 | trimSuffix "-") (sha256sum $name | trunc 8) -}}
{{- end -}}
{{- $name | replace "." "-" -}}
{{- end -}}

{{- define "signalbox.selector" -}}
app.kubernetes.io/name: signalbox
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "signalbox.labels" -}}
{{ include "signalbox.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "signalbox.serverSelector" -}}
{{ include "signalbox.selector" . }}
app.kubernetes.io/component: server
{{- end -}}

{{- define "signalbox.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion | toYaml | trimAll "\"" }}
{{- end -}}

{{- define "signalbox.bootstrapSecret" -}}
{{ .Values.bootstrap.existingSecret | default (printf "%s-bootstrap" (include "signalbox.name" .)) }}
{{- end -}}

{{- define "signalbox.taskNamespace" -}}
{{ .Values.tasks.namespace | default (printf "%s-tasks" .Release.Namespace) }}
{{- end -}}

{{/* The DNS domain of the servers' pods. */}}
{{- define "signalbox.peerDomain" -}}
{{ include "signalbox.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The settings that servers and workers share. */}}
{{- define "signalbox.nodeConfig" -}}
data-dir: /var/lib/signalbox/data
bootstrap: /etc/signalbox/bootstrap
log: {format: json}
docker: {host: none}
join:
{{- range until (int .Values.server.replicas) }}
  - {{ include "signalbox.name" $ }}-{{ . }}.{{ include "signalbox.peerDomain" $ }}:7070
{{- end }}
{{- end -}}

{{- define "signalbox.serverDefaults" -}}
{{- $name := include "signalbox.name" . -}}
{{ include "signalbox.nodeConfig" . }}
worker: {shutdown-grace: {{ int .Values.server.shutdownGraceSeconds }}s}
listen: 0.0.0.0:7070
http: 0.0.0.0:7080
{{- with .Values.publicUrl | default (and .Values.ingress.host (printf "https://%s" .Values.ingress.host)) }}
public-url: {{ quote . }}
{{- end }}
tls:
  hosts:
    - {{ $name }}
    - {{ $name }}.{{ .Release.Namespace }}
    - {{ $name }}.{{ .Release.Namespace }}.svc
    - {{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
    {{- range .Values.tls.hosts }}
    - {{ quote . }}
    {{- end }}
  {{- if .Values.tls.secretName }}
  cert: /etc/signalbox/tls/tls.crt
  key: /etc/signalbox/tls/tls.key
  {{- end }}
{{- if .Values.tasks.enabled }}
runs-on: kubernetes
kubernetes:
  namespace: {{ include "signalbox.taskNamespace" . | quote }}
  {{- if .Values.tasks.podTemplate }}
  pod: /etc/signalbox/config/pod.yaml
  {{- end }}
{{- end }}
{{- if .Values.monitoring.enabled }}
metrics: {listen: "0.0.0.0:7090"}
{{- end }}
{{- end -}}

{{- define "signalbox.serverFiles" -}}
server.yaml: |
  {{- mergeOverwrite (include "signalbox.serverDefaults" . | fromYaml) .Values.server.config | toYaml | nindent 2 }}
{{- with .Values.tasks.podTemplate }}
pod.yaml: |
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "signalbox.workerFiles" -}}
worker.yaml: |
  {{- $grace := dict "worker" (dict "shutdown-grace" (printf "%ds" (int .Values.workers.shutdownGraceSeconds))) }}
  {{- mergeOverwrite (include "signalbox.nodeConfig" . | fromYaml) $grace .Values.workers.config | toYaml | nindent 2 }}
{{- end -}}

{{/* The pod fields that servers and workers share. Takes "root", and "own" with the values of either. */}}
{{- define "signalbox.podFields" -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ add .own.shutdownGraceSeconds 30 }}
securityContext: {{ toJson .root.Values.podSecurityContext }}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $field, $value := pick .own "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The same for the container. It also takes further "mounts". */}}
{{- define "signalbox.containerFields" -}}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
securityContext: {{ toJson .root.Values.securityContext }}
resources: {{ toJson .own.resources }}
terminationMessagePolicy: FallbackToLogsOnError
{{- with .own.envFrom }}
envFrom: {{ toJson . }}
{{- end }}
volumeMounts:
  - {name: data, mountPath: /var/lib/signalbox}
  - {name: config, mountPath: /etc/signalbox/config, readOnly: true}
  - {name: bootstrap, mountPath: /etc/signalbox/bootstrap, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- range concat .mounts .own.volumeMounts }}
  - {{ toJson . }}
  {{- end }}
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: SIGNALBOX_DATA_DIR, value: /var/lib/signalbox/data}
  - {name: SIGNALBOX_SERVER_OPTS, value: {{ quote .own.javaOptions }}}
  {{- range .own.env }}
  - {{ toJson . }}
  {{- end }}
{{- end -}}
