{{/* The namespaces of each token secret that the chart creates, by the secret's name. */}}
{{- define "weirlog.tokenSecrets" -}}
{{- $auth := include "weirlog.auth" . | fromJson -}}
{{- $secrets := dict -}}
{{- if and $auth.enabled (not $auth.existingSecret) -}}
{{- $_ := set $secrets (include "weirlog.authSecret" .) (list .Release.Namespace) -}}
{{- end -}}
{{- if and (include "weirlog.metricsSecret" .) (not $auth.existingMetricsSecret) -}}
{{- $_ := set $secrets (include "weirlog.metricsSecret" .) (include "weirlog.metricsNamespaces" . | fromJsonArray) -}}
{{- end -}}
{{- range list "canary" "mirror" -}}
{{- with include "weirlog.companionSecret" (dict "root" $ "name" .) -}}
{{- $_ := set $secrets . (list $.Release.Namespace) -}}
{{- end -}}
{{- end -}}
{{- toJson $secrets -}}
{{- end -}}

{{/* "true" if jobs draw the tokens, because each rendering would otherwise have new ones. */}}
{{- define "weirlog.hasTokenJob" -}}
{{- if and .Values.rbac.create (not (include "weirlog.isConnected" .)) }}true{{ end -}}
{{- end -}}

{{/* Given: root, namespace, name. */}}
{{- define "weirlog.liveSecret" -}}
{{- lookup "v1" "Secret" .namespace .name | toJson -}}
{{- end -}}

{{/*
The part of weirlog.tokenSecrets that is in the manifest. A secret leaves it once the user has replaced its token, unless
it has a copy to update. Until then it must stay: Helm deletes a key that leaves the manifest, and cannot roll back to an
object that has left it but exists.
*/}}
{{- define "weirlog.renderedSecrets" -}}
{{- $secrets := dict -}}
{{- range $name, $namespaces := include "weirlog.tokenSecrets" . | fromJson -}}
{{- $live := include "weirlog.liveSecret" (dict "root" $ "namespace" $.Release.Namespace "name" $name) | fromJson -}}
{{- $token := dig "data" "token" "" $live -}}
{{- /* A token that a job has drawn has no digest. */ -}}
{{- $unchanged := dig "metadata" "annotations" "weirlog.io/rendered-token" (sha256sum $token) $live | eq (sha256sum $token) -}}
{{- if or (not $token) $unchanged (rest $namespaces) -}}
{{- $_ := set $secrets $name $namespaces -}}
{{- end -}}
{{- end -}}
{{- toJson $secrets -}}
{{- end -}}
