{{- if not .Values.bootstrap.existingSecret }}
{{- $name := include "signalbox.bootstrapSecret" . }}
{{- $present := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release, and their servers need this CA.
    helm.sh/resource-policy: keep
data:
  {{- if hasKey $present "ca.crt" }}
  ca.crt: {{ get $present "ca.crt" }}
  ca.key: {{ get $present "ca.key" }}
  {{- else }}
  {{- $ca := genCAWithKey (printf "Signalbox CA %s" (randAlphaNum 16)) 7300 (genPrivateKey "ecdsa") }}
  ca.crt: {{ b64enc $ca.Cert }}
  ca.key: {{ b64enc $ca.Key }}
  {{- end }}
  server.secret: {{ get $present "server.secret" | default (randAlphaNum 48 | b64enc) }}
  worker.secret: {{ get $present "worker.secret" | default (randAlphaNum 48 | b64enc) }}
{{- end }}
