{{- define "weirlog.tokenJobSpec" -}}
{{- $secret := include "weirlog.metricsSecret" . -}}
# The next `kubectl apply` runs the job again once it is gone.
ttlSecondsAfterFinished: 600
template:
  metadata:
    labels:
      {{- include "weirlog.clientLabels" . | nindent 6 }}
    annotations:
      # The proxy of a service mesh would keep the job from ending.
      sidecar.istio.io/inject: "false"
      linkerd.io/inject: disabled
  spec:
    {{- with .Values.nodeSelector }}
    nodeSelector: {{ toJson . }}
    {{- end }}
    {{- with .Values.tolerations }}
    tolerations: {{ toJson . }}
    {{- end }}
    {{- include "weirlog.clientPod" (dict
          "root" .
          "name" "fill"
          "command" (concat (list "weirlog" "token" "fill-secret" $secret) (include "weirlog.metricsNamespaces" . | fromJsonArray))
          "serviceAccount" (printf "%s-token" $secret)) | nindent 4 }}
{{- end -}}
{{- if include "weirlog.hasTokenJob" . }}
{{- $secret := include "weirlog.metricsSecret" . }}
{{- $name := printf "%s-token" $secret }}
{{- $spec := include "weirlog.tokenJobSpec" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "weirlog.labels" . | nindent 4 }}
automountServiceAccountToken: false
{{- range include "weirlog.metricsNamespaces" . | fromJsonArray }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- include "weirlog.labels" $ | nindent 4 }}
# Kubernetes cannot limit `create` to one name, so the chart creates the empty secret.
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ $secret }}]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- include "weirlog.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job is immutable, so a changed job needs another name.
  name: {{ $name }}-{{ sha256sum $spec | trunc 8 }}
  labels:
    {{- include "weirlog.clientLabels" . | nindent 4 }}
  annotations:
    # Argo CD runs a hook at each sync, and does not report it as missing afterwards.
    argocd.argoproj.io/hook: Sync
spec:
  {{- $spec | nindent 2 }}
{{- end }}
