{{/* A secret with a random token, which stays the same at upgrades. Given: root, name, namespaces, filledByJob. */}}
{{- define "weirlog.tokenSecret" -}}
{{- $name := .name }}
{{- $namespaces := .namespaces }}
{{- with .root }}
{{- $before := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $token := dig "data" "token" (randAlphaNum 48 | b64enc) $before }}
{{- range $namespaces }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ . }}
  labels:
    {{- include "weirlog.labels" $.root | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
type: Opaque
{{- if not $.filledByJob }}
data:
  token: {{ $token }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
{{- $auth := include "weirlog.auth" . | fromJson }}
{{- $here := list .Release.Namespace }}
{{- if and $auth.enabled (not $auth.existingSecret) }}
{{- include "weirlog.tokenSecret" (dict "root" . "name" (include "weirlog.authSecret" .) "namespaces" $here) }}
{{- end }}
{{- if and (include "weirlog.metricsSecret" .) (not $auth.existingMetricsSecret) }}
{{- include "weirlog.tokenSecret" (dict
      "root" .
      "name" (include "weirlog.metricsSecret" .)
      "namespaces" (include "weirlog.metricsNamespaces" . | fromJsonArray)
      "filledByJob" (include "weirlog.hasTokenJob" .)) }}
{{- end }}
