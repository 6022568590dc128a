{{- /*
A hook creates each missing secret. The manifest then has no token that a rollback could bring back. Tools that only
render the chart get empty secrets, which token-job.yaml fills.
*/}}
{{- $inherited := include "weirlog.inheritedTokens" . | fromJson }}
{{- range $name, $namespaces := include "weirlog.tokenSecrets" . | fromJson }}
{{- $byHook := and (include "weirlog.isConnected" $) (not (hasKey $inherited $name)) }}
{{- $token := "" }}
{{- range $namespace := $namespaces }}
{{- $stored := include "weirlog.liveSecret" (dict "root" $ "namespace" $namespace "name" $name) | fromJson | dig "data" "token" "" }}
{{- $token = or $token $stored (randAlphaNum 48 | b64enc) }}
{{- if not (and $byHook (eq $stored $token)) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "weirlog.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    {{- if $byHook }}
    helm.sh/hook: pre-install,pre-upgrade
    # These two let an older chart adopt the secret.
    meta.helm.sh/release-name: {{ $.Release.Name | quote }}
    meta.helm.sh/release-namespace: {{ $.Release.Namespace | quote }}
    {{- else if hasKey $inherited $name }}
    weirlog.io/inherited: {{ sha256sum $token | quote }}
    {{- end }}
type: Opaque
{{- if not (include "weirlog.hasTokenJob" $) }}
{{- if not (include "weirlog.isConnected" $) }}
# WARNING: each rendering draws another token. Set auth.existingSecret and auth.existingMetricsSecret.
{{- end }}
data:
  token: {{ $token }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
