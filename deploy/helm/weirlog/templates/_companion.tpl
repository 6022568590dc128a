{{/* These differ from the nodes' labels, so that the nodes' Services and budgets leave the pod out. Given: root, name. */}}
{{- define "weirlog.companionSelector" -}}
app.kubernetes.io/name: {{ include "weirlog.name" .root }}-{{ .name }}
app.kubernetes.io/instance: {{ quote .root.Release.Name }}
{{- end -}}

{{/*
A command that keeps running beside the cluster, with a login and metrics of its own. Given:
  root       the chart's own context
  name       of the container, and of its section in the values
  command    a list, to which the options for this cluster's TLS and token, and the section's extraArgs are added
  port       of its metrics
  resources  unless the section has some
  tmpSize    the limit of /tmp, unless it is 64Mi
  readyFor   the seconds for which a new pod must run before a rollout stops the old one, if any
  env        variables, as a list in the form of Kubernetes
  secrets    further secrets by the names of their volumes, which are mounted at /etc/weirlog-NAME
*/}}
{{- define "weirlog.companion" -}}
{{- with .root }}
{{- $own := get .Values $.name }}
{{- $name := printf "%s-%s" (include "weirlog.fullname" .) $.name }}
{{- $selector := include "weirlog.companionSelector" $ | fromYaml }}
{{- $labels := merge dict $selector (include "weirlog.labels" . | fromYaml) }}
{{- $tls := include "weirlog.commandsUseTls" . }}
{{- $certificate := and $tls $own.clientCertificateSecret }}
{{- if and $tls (eq .Values.tls.clientAuth "required") (not $certificate) }}
{{- fail (printf "with tls.clientAuth=required the %s needs a certificate of its own: set %s.clientCertificateSecret" $.name $.name) }}
{{- end }}
{{- $command := $.command }}
{{- $token := default (include "weirlog.companionSecret" $) $own.existingSecret }}
{{- if and $token (include "weirlog.isOn" .Values.auth) }}
{{- $command = append $command "--token-file=/etc/weirlog-auth/token" }}
{{- end }}
{{- if $tls }}
{{- $command = append $command "--tls-ca=/etc/weirlog-ca/ca.crt" }}
{{- end }}
{{- if $certificate }}
{{- $command = concat $command (list "--tls-certificate=/etc/weirlog-tls/tls.crt" "--tls-key=/etc/weirlog-tls/tls.key") }}
{{- end }}
{{- $files := dict "root" . "token" $token "tls" $tls "certificate" $certificate "secrets" $.secrets }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  replicas: 1
  {{- with $.readyFor }}
  minReadySeconds: {{ . }}
  {{- end }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels:
        {{- include "weirlog.commandPodLabels" (list . $labels) | nindent 8 }}
      annotations: {{ default dict $own.podAnnotations | toJson }}
    spec:
      {{- include "weirlog.commandPod" (dict
            "root" . "name" $.name "command" (concat $command (default list $own.extraArgs)) "tmpSize" $.tmpSize
            "resources" $own.resources "defaults" $.resources "container" (include "weirlog.companionContainer" $)
            "mounts" (include "weirlog.companionMounts" $files) "volumes" (include "weirlog.companionVolumes" $files))
          | trim | nindent 6 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  clusterIP: None
  {{- include "weirlog.ipFamilies" . | nindent 2 }}
  selector: {{ toJson $selector }}
  ports:
    - {name: metrics, port: {{ $.port }}, targetPort: metrics}
{{- if include "weirlog.isOn" .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  podSelector:
    matchLabels: {{ toJson $selector }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: metrics, protocol: TCP}
      {{- with .Values.networkPolicy.monitoring }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if $monitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ default .Release.Namespace $monitor.namespace | quote }}
  labels: {{ merge dict (default dict $monitor.labels) (include "weirlog.labels" . | fromYaml) | toJson }}
spec:
  namespaceSelector:
    matchNames: [{{ quote .Release.Namespace }}]
  selector:
    matchLabels: {{ toJson $selector }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ $monitor.interval }}
      scrapeTimeout: {{ $monitor.scrapeTimeout }}
      relabelings:
        # The alerts take the targets of any job with "weirlog" in its name for nodes.
        - targetLabel: job
          replacement: {{ $.name }}
        - targetLabel: cluster
          replacement: {{ include "weirlog.clusterId" . | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "weirlog.companionContainer" -}}
{{- with .env }}
env: {{ toJson . }}
{{- end }}
ports:
  - {name: metrics, containerPort: {{ .port }}}
readinessProbe:
  httpGet: {path: /metrics, port: metrics}
  timeoutSeconds: 5
{{- end -}}

{{/* Given: root, secrets, tls, and the names of the secrets with its token and its certificate. */}}
{{- define "weirlog.companionMounts" -}}
{{- if .token }}
- {name: token, mountPath: /etc/weirlog-auth, readOnly: true}
{{- end }}
{{- if .tls }}
- {name: tls-ca, mountPath: /etc/weirlog-ca, readOnly: true}
{{- end }}
{{- if .certificate }}
- {name: tls, mountPath: /etc/weirlog-tls, readOnly: true}
{{- end }}
{{- range $name, $_ := .secrets }}
- {name: {{ $name }}, mountPath: /etc/weirlog-{{ $name }}, readOnly: true}
{{- end }}
{{- end -}}

{{- define "weirlog.companionVolumes" -}}
{{- with .token }}
- name: token
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- if .tls }}
{{- $authorities := include "weirlog.authorities" .root | fromJson }}
# Only this key is mounted, because the same secret may hold the nodes' private key.
- name: tls-ca
  {{ $authorities.kind }}:
    {{ ternary "secretName" "name" (eq $authorities.kind "secret") }}: {{ quote $authorities.name }}
    items: [{key: {{ quote $authorities.key }}, path: ca.crt}]
{{- end }}
{{- with .certificate }}
- name: tls
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- range $name, $secret := .secrets }}
- name: {{ $name }}
  secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
{{- end }}
{{- end -}}
