{{/* The scheme of the HTTP port, and how scrapers read its metrics. */}}

{{- define "weirlog.wantsHttps" -}}
{{- if and .Values.tls.enabled .Values.tls.http }}true{{ end -}}
{{- end -}}

{{/* The reason why the ServiceMonitor cannot use the wanted HTTPS, with its remedy; empty if there is none. */}}
{{- define "weirlog.monitorObstacle" -}}
{{- $monitor := .Values.metrics.serviceMonitor -}}
{{- if and $monitor.enabled (include "weirlog.wantsHttps" .) -}}
{{- if and (eq .Values.tls.clientAuth "required") (not $monitor.clientCertificateSecret) -}}
with tls.http and tls.clientAuth=required Prometheus needs a client certificate: set metrics.serviceMonitor.clientCertificateSecret
{{- else if and (ne (default .Release.Namespace $monitor.namespace) .Release.Namespace) (not (include "weirlog.authorities" . | fromJson).separate) -}}
with tls.http Prometheus needs the authority's certificate in the namespace {{ $monitor.namespace }}: put it into a ConfigMap of the same name in both namespaces, and name that in tls.authorities.configMap
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "weirlog.needsPlaintextMetrics" -}}
{{- if and (include "weirlog.wantsHttps" .) (or .Values.metrics.plaintext (include "weirlog.monitorObstacle" .)) }}true{{ end -}}
{{- end -}}

{{/* Nodes serve plaintext metrics beside HTTPS only to the metrics token. */}}
{{- define "weirlog.httpScheme" -}}
{{- if and (include "weirlog.wantsHttps" .) (or (include "weirlog.metricsSecret" .) (not (include "weirlog.needsPlaintextMetrics" .))) }}https{{ else }}http{{ end -}}
{{- end -}}

{{- define "weirlog.monitorScheme" -}}
{{- if include "weirlog.monitorObstacle" . }}http{{ else }}{{ include "weirlog.httpScheme" . }}{{ end -}}
{{- end -}}

{{- define "weirlog.monitorWarning" -}}
{{- with include "weirlog.monitorObstacle" . -}}
WARNING: Prometheus reads /metrics without TLS, because {{ . }}
{{- end -}}
{{- end -}}

{{/* tls.http=true demands HTTPS, whereas `auto` gives way to scrapers. */}}
{{- define "weirlog.checkMetrics" -}}
{{- if ne (toString .Values.tls.http) "auto" -}}
{{- with include "weirlog.monitorObstacle" . -}}
{{- fail (printf "%s. With tls.http=auto it reads /metrics without TLS instead" .) -}}
{{- end -}}
{{- if and (include "weirlog.wantsHttps" .) (eq (include "weirlog.httpScheme" .) "http") -}}
{{- fail "with tls.http=true, metrics.plaintext needs auth.enabled" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The namespaces of the metrics token's secret. A ServiceMonitor can name only secrets of its own namespace. */}}
{{- define "weirlog.metricsNamespaces" -}}
{{- $monitor := .Values.metrics.serviceMonitor -}}
{{- list .Release.Namespace (ternary $monitor.namespace "" $monitor.enabled) | compact | uniq | toJson -}}
{{- end -}}
