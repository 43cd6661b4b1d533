{{- $name := include "signalbox.name" . }}
{{- $own := .Values.server }}
{{- $mounts := list }}
{{- if .Values.tasks.enabled }}
{{- $mounts = append $mounts (dict "name" "api-access" "mountPath" "/var/run/secrets/kubernetes.io/serviceaccount" "readOnly" true) }}
{{- end }}
{{- if .Values.tls.secretName }}
{{- $mounts = append $mounts (dict "name" "tls" "mountPath" "/etc/signalbox/tls" "readOnly" true) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
data: {{- include "signalbox.serverFiles" . | nindent 2 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
spec:
  replicas: {{ $own.replicas }}
  serviceName: {{ $name }}-peers
  # No server is ready before a quorum is up. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "signalbox.serverSelector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "signalbox.serverSelector" . | fromYaml) $own.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/config" (include "signalbox.serverFiles" . | sha256sum)) $own.podAnnotations | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "signalbox.podFields" (dict "root" . "own" $own) | nindent 6 }}
      affinity:
        podAntiAffinity:
          {{- $servers := dict "matchLabels" (include "signalbox.serverSelector" . | fromYaml) }}
          {{- if eq $own.separateNodes "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {{ toJson $servers }}}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {{ toJson $servers }}}}
            - {weight: 100, podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {{ toJson $servers }}}}
      containers:
        - name: server
          image: {{ include "signalbox.image" . | quote }}
          {{- if $own.maintenance }}
          command: [sh, -c, "trap exit TERM; sleep 8640000 & wait"]
          {{- else }}
          args:
            - server
            - --config=/etc/signalbox/config/server.yaml
            - --advertise=$(POD_NAME).{{ include "signalbox.peerDomain" . }}:7070
          ports:
            - {name: grpc, containerPort: 7070}
            - {name: https, containerPort: 7080}
            {{- if .Values.monitoring.enabled }}
            - {name: metrics, containerPort: 7090}
            {{- end }}
          # A new server opens its HTTP port only after it has found the others.
          startupProbe:
            httpGet: {path: /healthz, port: https}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450
          livenessProbe:
            httpGet: {path: /healthz, port: https}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: https}
            periodSeconds: 3
            timeoutSeconds: 5
          {{- end }}
          {{- include "signalbox.containerFields" (dict "root" . "own" $own "mounts" $mounts) | nindent 10 }}
      volumes:
        - {name: config, configMap: {name: {{ $name }}}}
        - {name: bootstrap, secret: {secretName: {{ include "signalbox.bootstrapSecret" . | quote }}, defaultMode: 288}} # 0440
        - {name: tmp, emptyDir: {}}
        {{- if .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ quote .Values.tls.secretName }}, defaultMode: 288}}
        {{- end }}
        {{- if .Values.tasks.enabled }}
        # Mounted explicitly, so that injected sidecars do not get the token.
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 3600}
              - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
        {{- end }}
        {{- range $own.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $own.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $own.storage.size }}
{{- if gt (int $own.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
spec:
  # Task output has two copies, so even a cluster of five can spare only one server.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "signalbox.serverSelector" . | nindent 6 }}
{{- end }}
