# What servers and workers need in the namespace of their pods. The tests run with just this.
#   kubectl -n jobs apply -f docs/kubernetes-role.yaml
#   kubectl -n jobs create rolebinding signalbox --role signalbox --serviceaccount jobs:signalbox
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: signalbox}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, list, watch, patch, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  # For artifacts, large assets and large results of SQL.
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  # For renewing identity tokens.
  - {apiGroups: [""], resources: [secrets], verbs: [patch]}
  # For Argo.
  - {apiGroups: [""], resources: [secrets], verbs: [delete]}
  - {apiGroups: [argoproj.io], resources: [workflows], verbs: [create, get, list, watch, update]}
