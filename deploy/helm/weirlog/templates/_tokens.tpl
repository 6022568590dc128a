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
{{- toJson $secrets -}}
{{- end -}}

{{/* "true" if jobs draw the tokens, because each rendering would otherwise have new ones. */}}
{{- define "weirlog.hasTokenJob" -}}
{{- if and .Values.rbac.create (not (include "weirlog.isImageBefore04" .)) (not (include "weirlog.isConnected" .)) }}true{{ end -}}
{{- end -}}

{{/* Given: root, namespace, name. */}}
{{- define "weirlog.liveSecret" -}}
{{- lookup "v1" "Secret" .namespace .name | toJson -}}
{{- end -}}

{{/*
The tokens that a chart before 0.4 wrote into its manifest and that have not been replaced since, by secret. They must
stay in the manifest: Helm deletes a key that leaves it, and cannot roll back to an object that has left it but exists.
*/}}
{{- define "weirlog.inheritedTokens" -}}
{{- $tokens := dict -}}
{{- range $name, $_ := include "weirlog.tokenSecrets" . | fromJson -}}
{{- $live := include "weirlog.liveSecret" (dict "root" $ "namespace" $.Release.Namespace "name" $name) | fromJson -}}
{{- $token := dig "data" "token" "" $live -}}
{{- $older := dig "metadata" "labels" "helm.sh/chart" "" $live | regexMatch "-0[.][123][.]" -}}
{{- $unchanged := dig "metadata" "annotations" "weirlog.io/inherited" "" $live | eq (sha256sum $token) -}}
{{- if and $token (or $older $unchanged) -}}
{{- $_ := set $tokens $name $token -}}
{{- end -}}
{{- end -}}
{{- toJson $tokens -}}
{{- end -}}
