{{- /* `helm upgrade --reuse-values` from an older chart brings no defaults for these values. */}}
{{- $mirror := default dict .Values.mirror }}
{{- if $mirror.from }}
{{- $fromTls := dig "fromTls" true $mirror }}
{{- $fromToken := dig "fromToken" true $mirror }}
{{- if and (or $fromTls $fromToken) (not (or $mirror.sharedSecret $mirror.existingSecret)) }}
{{- fail "the mirror needs the token and the authority of mirror.from: set mirror.sharedSecret, as docs/guides/mirror.md#on-kubernetes describes" }}
{{- end }}
{{- if and $mirror.fromCertificateSecret (not $fromTls) }}
{{- fail "mirror.fromCertificateSecret needs mirror.fromTls" }}
{{- end }}
{{- $brokers := printf "--bootstrap-server=%s:%v" (include "weirlog.fullname" .) .Values.listeners.client.port }}
{{- $command := list "weirlog" "mirror" "run" $brokers "--metrics-host=0.0.0.0" "--metrics-port=7169" }}
{{- /* Another Kubernetes has the same names for its pods, which would lead the mirror to this cluster. */}}
{{- $command = concat $command (list (printf "--from=%s" $mirror.from) "--from-bootstrap-only") }}
{{- $secrets := dict }}
{{- $from := "/etc/weirlog-auth/from-" }}
{{- with $mirror.sharedSecret }}
{{- $_ := set $secrets "from" . }}
{{- $from = "/etc/weirlog-from/" }}
{{- end }}
{{- if $fromToken }}
{{- $command = append $command (printf "--from-token-file=%stoken" $from) }}
{{- end }}
{{- if $fromTls }}
{{- $command = append $command (printf "--from-tls-ca=%sca.crt" $from) }}
{{- end }}
{{- with $mirror.fromCertificateSecret }}
{{- $_ := set $secrets "from-tls" . }}
{{- $command = concat $command (list "--from-tls-certificate=/etc/weirlog-from-tls/tls.crt" "--from-tls-key=/etc/weirlog-from-tls/tls.key") }}
{{- end }}
{{- /* Each site has its own topic of `helm test`. Kubernetes reads $$ as $, and would expand $(NAME). */}}
{{- range prepend (default list $mirror.skipTopics) (regexQuoteMeta .Values.tests.topic) }}
{{- $command = append $command (printf "--skip-topic=%s" . | replace "$" "$$") }}
{{- end }}
{{- range $key, $value := $mirror.configs }}
{{- $command = append $command (printf "--config=%s=%s" $key (include "weirlog.scalar" $value) | replace "$" "$$") }}
{{- end }}
{{- $env := list (dict "name" "WEIRLOG_JAVA_OPTS" "value" (default "-Xmx256m" $mirror.javaOpts)) }}
{{- $resources := dict "requests" (dict "cpu" "250m" "memory" "512Mi") "limits" (dict "memory" "768Mi") }}
{{- $tmpSize := default "10Gi" $mirror.tmpSizeLimit }}
{{- /* The mirror serves metrics before it tries its logins. A pod that is refused then must not replace one that copies. */}}
{{- include "weirlog.companion" (dict "root" . "name" "mirror" "command" $command "port" 7169 "resources" $resources "tmpSize" $tmpSize "readyFor" 20 "env" $env "secrets" $secrets) }}
{{- end }}
