{{- /*
The secrets are ordinary objects, so that --no-hooks creates them too. Tools that only render the chart get them empty,
and token-job.yaml fills them.
*/}}
{{- $connected := include "weirlog.isConnected" . }}
{{- $tokens := dict }}
{{- range $name, $namespaces := include "weirlog.renderedSecrets" . | fromJson }}
{{- $live := include "weirlog.liveSecret" (dict "root" $ "namespace" $.Release.Namespace "name" $name) | fromJson }}
{{- $token := dig "data" "token" "" $live | default (randAlphaNum 48 | b64enc) }}
{{- $_ := set $tokens $name $token }}
{{- range $namespaces }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ quote . }}
  labels:
    {{- include "weirlog.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    {{- if not (include "weirlog.hasTokenJob" $) }}
    weirlog.io/rendered-token: {{ sha256sum $token | quote }}
    {{- end }}
type: Opaque
{{- if not (include "weirlog.hasTokenJob" $) }}
{{- if not $connected }}
# WARNING: each rendering draws another token. Set auth.existingMetricsSecret and each existingSecret.
{{- end }}
data:
  token: {{ quote $token }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $tokens $connected (include "weirlog.checkValues" . | fromJson).enabled }}
---
# The check before a rollback compares this revision's tokens with the current ones.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "weirlog.fullname" . }}-check-rollback
  labels:
    {{- include "weirlog.clientLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
type: Opaque
data: {{ toJson $tokens }}
{{- end }}
