{{- $name := include "signalbox.name" . }}
{{- $tasks := include "signalbox.taskNamespace" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
automountServiceAccountToken: false
{{- if .Values.tasks.enabled }}
{{- if and .Values.tasks.createNamespace (ne $tasks .Release.Namespace) }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ quote $tasks }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
    pod-security.kubernetes.io/enforce: {{ .Values.tasks.podSecurity }}
  annotations:
    # It may hold running tasks, and claims or secrets that users have added.
    helm.sh/resource-policy: keep
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote $tasks }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, list, watch, patch, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  # For artifacts, large assets and large results of SQL.
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  # For renewing identity tokens.
  - {apiGroups: [""], resources: [secrets], verbs: [patch]}
  {{- if .Values.tasks.argo }}
  - {apiGroups: [""], resources: [secrets], verbs: [delete]}
  - {apiGroups: [argoproj.io], resources: [workflows], verbs: [create, get, list, watch, update]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ quote $tasks }}
  labels: {{- include "signalbox.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
