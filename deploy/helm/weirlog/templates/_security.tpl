{{/*
Certificates and tokens. `helm upgrade --reuse-values` leaves out the values that the release before did not know, so
these have their defaults here too.
*/}}

{{- define "weirlog.tlsMode" -}}
{{- ternary (dig "mode" "on" .Values.tls) "off" .Values.tls.enabled -}}
{{- end -}}

{{/* "true" if commands use TLS. With `allow`, some nodes may not accept it yet, or not any more. */}}
{{- define "weirlog.commandsUseTls" -}}
{{- if has (include "weirlog.tlsMode" .) (list "prefer" "on") }}true{{ end -}}
{{- end -}}

{{- define "weirlog.tlsSecret" -}}
{{- default (printf "%s-tls" (include "weirlog.fullname" .)) .Values.tls.existingSecret -}}
{{- end -}}

{{/* Where the trusted authorities are: kind (configMap or secret), name, key, and whether that is a separate bundle. */}}
{{- define "weirlog.authorities" -}}
{{- $given := default dict .Values.tls.authorities -}}
{{- $name := or $given.configMap $given.secret -}}
{{- if $name -}}
{{- dict "kind" (ternary "secret" "configMap" (empty $given.configMap)) "name" $name "key" (default "ca.crt" $given.key) "separate" true | toJson -}}
{{- else -}}
{{- dict "kind" "secret" "name" (include "weirlog.tlsSecret" .) "key" "ca.crt" "separate" false | toJson -}}
{{- end -}}
{{- end -}}

{{- define "weirlog.caFile" -}}
{{- $authorities := include "weirlog.authorities" . | fromJson -}}
/etc/weirlog-{{ ternary "ca" "tls" $authorities.separate }}/{{ $authorities.key }}
{{- end -}}

{{/* For nodes and commands alike: they have the same names for the files. */}}
{{- define "weirlog.tlsEnv" -}}
- name: WEIRLOG_TLS_CA
  value: {{ include "weirlog.caFile" . }}
- name: WEIRLOG_TLS_CERTIFICATE
  value: /etc/weirlog-tls/tls.crt
- name: WEIRLOG_TLS_KEY
  value: /etc/weirlog-tls/tls.key
{{- end -}}

{{- define "weirlog.nodeTlsEnv" -}}
- name: WEIRLOG_TLS_MODE
  value: {{ include "weirlog.tlsMode" . | quote }}
{{- if include "weirlog.commandsUseTls" . }}
{{ include "weirlog.tlsEnv" . }}
{{- else }}
- name: NODE_TLS_CA
  value: {{ include "weirlog.caFile" . }}
{{- end }}
{{- if eq (include "weirlog.httpScheme" .) "https" }}
- name: WEIRLOG_HTTP_TLS
  value: "true"
{{- if include "weirlog.needsPlaintextMetrics" . }}
- name: WEIRLOG_HTTP_METRICS_PLAINTEXT
  value: "true"
{{- end }}
{{- end }}
{{- end -}}

{{- define "weirlog.tlsMounts" -}}
- {name: tls, mountPath: /etc/weirlog-tls, readOnly: true}
{{- if (include "weirlog.authorities" . | fromJson).separate }}
- {name: tls-ca, mountPath: /etc/weirlog-ca, readOnly: true}
{{- end }}
{{- end -}}

{{/* Given: root, optional. */}}
{{- define "weirlog.tlsVolumes" -}}
- name: tls
  secret:
    secretName: {{ include "weirlog.tlsSecret" .root | quote }}
    defaultMode: 0440
    optional: {{ not (empty .optional) }}
{{- with include "weirlog.authorities" .root | fromJson }}
{{- if .separate }}
- name: tls-ca
  {{ .kind }}:
    {{ ternary "secretName" "name" (eq .kind "secret") }}: {{ quote .name }}
    items: [{key: {{ .key | quote }}, path: {{ .key | quote }}}]
    optional: {{ not (empty $.optional) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The URI that marks a certificate of cert-manager as that of a node of this cluster, and of no other. */}}
{{- define "weirlog.nodeMark" -}}
urn:weirlog:node:{{ include "weirlog.clusterId" . }}
{{- end -}}

{{/* The URIs of that certificate: also those that tls.node.identity in config asks for. */}}
{{- define "weirlog.nodeUris" -}}
{{- $uris := list (include "weirlog.nodeMark" .) -}}
{{- range index .Values.config "tls.node.identity" | default "" | splitList "," -}}
{{- if trim . | lower | hasPrefix "uri:" -}}
{{- $uris = append $uris (trim . | substr 4 -1 | replace "*" (include "weirlog.clusterId" $)) -}}
{{- end -}}
{{- end -}}
{{- uniq $uris | toJson -}}
{{- end -}}

{{/* Given: auth or networkPolicy. Each is on unless its `enabled` is false. */}}
{{- define "weirlog.isOn" -}}
{{- if ne (toString (default dict .).enabled) "false" }}true{{ end -}}
{{- end -}}

{{- define "weirlog.auth" -}}
{{- $auth := mergeOverwrite (dict "mode" "on" "existingSecret" "" "existingMetricsSecret" "") (default dict .Values.auth) -}}
{{- set $auth "enabled" (include "weirlog.isOn" .Values.auth | eq "true") | toJson -}}
{{- end -}}

{{- define "weirlog.authMode" -}}
{{- $auth := include "weirlog.auth" . | fromJson -}}
{{- ternary $auth.mode "off" $auth.enabled -}}
{{- end -}}

{{/* The protections that are on only by default, with their states. They may not change a running release (ADR 127). */}}
{{- define "weirlog.defaulted" -}}
{{- $states := dict -}}
{{- range $name, $state := dict "auth" (include "weirlog.authMode" .) "networkPolicy" "on" -}}
{{- if not (kindIs "bool" (get $.Values $name | default dict).enabled) -}}
{{- $_ := set $states $name $state -}}
{{- end -}}
{{- end -}}
{{- toJson $states -}}
{{- end -}}

{{- define "weirlog.authSecret" -}}
{{- default (printf "%s-admin" (include "weirlog.fullname" .)) (include "weirlog.auth" . | fromJson).existingSecret -}}
{{- end -}}

{{/* The node keys with which pods log in by their service account. */}}
{{- define "weirlog.serviceAccountKeys" -}}
{{- with (include "weirlog.auth" . | fromJson).serviceAccountIssuer }}
auth.oidc.providers.k8s.issuer: {{ quote . }}
auth.oidc.providers.k8s.audience: weirlog
auth.oidc.providers.k8s.keys: https://kubernetes.default.svc/openid/v1/jwks
auth.oidc.providers.k8s.ca: /etc/weirlog-kubernetes/ca.crt
auth.oidc.providers.k8s.token.file: /etc/weirlog-kubernetes/token
{{- end }}
{{- end -}}

{{/* The secret with the token that reads only /metrics; empty if the nodes have none. */}}
{{- define "weirlog.metricsSecret" -}}
{{- $auth := include "weirlog.auth" . | fromJson -}}
{{- if $auth.enabled -}}
{{- default (printf "%s-metrics" (include "weirlog.fullname" .)) $auth.existingMetricsSecret -}}
{{- end -}}
{{- end -}}

{{/* `helm test` and hooks log in as the super user. Given: root, isCheck. */}}
{{- define "weirlog.authEnv" -}}
- name: WEIRLOG_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ include "weirlog.authSecret" .root | quote }}
      key: token
      # The check also runs in releases without logins. The others wait for the job that draws the token.
      optional: {{ not (empty .isCheck) }}
{{- end -}}

{{- define "weirlog.nodeAuthEnv" -}}
- name: WEIRLOG_AUTH_ADMIN_TOKEN_FILE
  value: /etc/weirlog-auth/token
- name: WEIRLOG_AUTH_METRICS_TOKEN_FILE
  value: /etc/weirlog-metrics/token
# For the drain and other commands in the pod. Unlike a variable, the file follows a replaced token.
- name: WEIRLOG_TOKEN_FILE
  value: /etc/weirlog-auth/token
{{- end -}}

{{/*
Not empty if a port serves clients without a login or a certificate. Given: root, and the name of a Kafka listener,
which is empty for the ports that follow the node's settings.
*/}}
{{- define "weirlog.admitsAnybody" -}}
{{- $own := dict -}}
{{- range $key := list "user" "mechanisms" "tls.mode" "tls.client.auth" -}}
{{- $name := printf "kafka.listeners.%s.%s" $.listener $key -}}
{{- $_ := set $own $key (get $.root.Values.config $name | toString | lower) -}}
{{- range $.root.Values.extraEnvVars -}}
{{- if eq .name (print "WEIRLOG_" $name | replace "." "_" | upper) -}}
{{- $_ := set $own $key (default "unknown" .value | toString | lower) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $logins := or $own.mechanisms (and (eq (include "weirlog.authMode" .root) "on") (not $own.user)) -}}
{{- $tls := has (get $own "tls.mode" | default (include "weirlog.tlsMode" .root)) (list "on" "true") -}}
{{- $clientAuth := get $own "tls.client.auth" | default (ternary .root.Values.tls.clientAuth "none" .root.Values.tls.enabled) -}}
{{- if not (or $logins (and $tls (eq $clientAuth "required"))) -}}true{{- end -}}
{{- end -}}

{{/* A warning about Services that admit anybody from outside Kubernetes; empty if there are none. */}}
{{- define "weirlog.exposureWarning" -}}
{{- $kafka := include "weirlog.kafka" . | fromJson -}}
{{- $node := include "weirlog.admitsAnybody" (dict "root" . "listener" "") -}}
{{- $inside := and $kafka.enabled (include "weirlog.admitsAnybody" (dict "root" . "listener" "default")) -}}
{{- $outside := and $kafka.external.enabled (include "weirlog.admitsAnybody" (dict "root" . "listener" "external")) -}}
{{- $admits := dict "service" (or $node $inside) "external" (or $node $outside) "kafka.external" $outside -}}
{{- $open := list -}}
{{- range $name, $service := dict "service" .Values.service "external" .Values.external "kafka.external" $kafka.external -}}
{{- $ranges := default list .loadBalancerSourceRanges -}}
{{- $limited := and (eq .type "LoadBalancer") $ranges (not (has "0.0.0.0/0" $ranges)) (not (has "::/0" $ranges)) -}}
{{- if and (get $admits $name) (dig "enabled" true $service) (ne .type "ClusterIP") (not $limited) -}}
{{- $open = append $open $name -}}
{{- end -}}
{{- end -}}
{{- if and $open (not .Values.external.allowAnyone) -}}
WARNING: anybody who reaches the outside address ({{ join ", " $open }})
{{- if $node }} may read, write and delete everything. Set auth.enabled or loadBalancerSourceRanges
{{- else }} may use its Kafka port without a login. Give that listener mechanisms and no user in config.kafka.listeners
{{- end }}, or confirm this with external.allowAnyone=true.
{{- end -}}
{{- end -}}

{{- define "weirlog.checkSecurity" -}}
{{- $auth := include "weirlog.auth" . | fromJson -}}
{{- if and $auth.enabled (eq (include "weirlog.metricsSecret" .) (include "weirlog.authSecret" .)) -}}
{{- fail "auth.existingMetricsSecret names the secret of the super user: give Prometheus a token of its own" -}}
{{- end -}}
{{- if .Values.tls.enabled -}}
{{- if not (or .Values.tls.existingSecret .Values.tls.certManager.enabled) -}}
{{- fail "tls.enabled needs tls.existingSecret, or tls.certManager.enabled with an issuer" -}}
{{- end -}}
{{- if and .Values.tls.certManager.enabled (not .Values.tls.certManager.issuerRef.name) -}}
{{- fail "tls.certManager.enabled needs tls.certManager.issuerRef.name" -}}
{{- end -}}
{{- $identity := index .Values.config "tls.node.identity" | default "" | lower -}}
{{- if and .Values.tls.certManager.enabled $identity (not (regexMatch "(^|,) *(uri|dns):" $identity)) -}}
{{- fail "config.tls.node.identity needs a mark with uri: or dns:, because the chart's certificate has no common name" -}}
{{- end -}}
{{- $given := default dict .Values.tls.authorities -}}
{{- if and $given.configMap $given.secret -}}
{{- fail "give tls.authorities.configMap or tls.authorities.secret, not both" -}}
{{- end -}}
{{- end -}}
{{- include "weirlog.checkMetrics" . -}}
{{- end -}}
