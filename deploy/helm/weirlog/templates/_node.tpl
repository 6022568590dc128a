{{/* The configuration that all nodes share, and what the pods run. */}}
{{- define "weirlog.files" -}}
weirlog.yaml: |
  cluster.id: {{ include "weirlog.clusterId" . | quote }}
  controller.quorum: {{ include "weirlog.quorum" . | quote }}
  auth.mode: {{ include "weirlog.authMode" . | quote }}
  data.dir: /var/lib/weirlog
  {{- if or (has "IPv6" .Values.service.ipFamilies) (default "" .Values.service.ipFamilyPolicy | hasSuffix "DualStack") }}
  # Of both families, if the machine has both.
  client.host: "::"
  {{- end }}
  client.port: {{ .Values.listeners.client.port }}
  internal.port: {{ .Values.listeners.internal.port }}
  raft.port: {{ .Values.listeners.raft.port }}
  http.port: {{ .Values.listeners.http.port }}
  {{- range $key, $value := merge dict .Values.config (include "weirlog.serviceAccountKeys" . | fromYaml) }}
  {{ $key }}: {{ include "weirlog.scalar" $value | quote }}
  {{- end }}
  {{- if .Values.tls.enabled }}
  {{- if eq (include "weirlog.tlsMode" .) "on" }}
  tls.mode: "on"
  {{- end }}
  {{- if and .Values.tls.certManager.enabled (not (hasKey .Values.config "tls.node.identity")) }}
  tls.node.identity: {{ include "weirlog.nodeMark" . | printf "uri:%s" | quote }}
  {{- end }}
  tls.client.auth: {{ .Values.tls.clientAuth }}
  tls.min.version: {{ .Values.tls.minVersion | quote }}
  {{- end }}
start.sh: |
  {{- .Files.Get "files/start.sh" | nindent 2 }}
drain.sh: |
  {{- .Files.Get "files/drain.sh" | nindent 2 }}
{{- end -}}

{{/*
Files are annotations of the pod, so they belong to its revision: a pod that restarts gets the files that it had. A
ConfigMap for each revision would have to outlive its manifest, and Helm cannot roll back to such an object.
Given: the texts by file name.
*/}}
{{- define "weirlog.fileAnnotations" -}}
{{- $annotations := dict -}}
{{- range $name, $text := . -}}
{{- $_ := set $annotations (print "files.weirlog.io/" $name) $text -}}
{{- end -}}
{{- toYaml $annotations -}}
{{- end -}}

{{/* The volumes of these files and of the release's ConfigMap. Given: root, files. */}}
{{- define "weirlog.fileVolumes" -}}
- name: config
  downwardAPI:
    items:
      {{- range $name, $_ := .files }}
      - path: {{ $name }}
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.annotations['files.weirlog.io/{{ $name }}']
      {{- end }}
- name: weirlog-release
  configMap:
    name: {{ include "weirlog.fullname" .root | quote }}
    optional: true
{{- end -}}

{{- define "weirlog.fileMounts" -}}
- {name: config, mountPath: /etc/weirlog, readOnly: true}
- {name: weirlog-release, mountPath: /etc/weirlog-release, readOnly: true}
{{- end -}}

{{/* Only names that begin with WEIRLOG_ are the node's own: start.sh and drain.sh read the rest. Given: root, kind,
firstNodeId, volumes. */}}
{{- define "weirlog.env" -}}
{{- $values := .root.Values -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: POD_DOMAIN
  value: {{ include "weirlog.podDomain" .root }}
- name: KIND
  value: {{ .kind }}
- name: FIRST_NODE_ID
  value: {{ .firstNodeId | quote }}
- name: HOLD_PORT
  value: {{ $values.listeners.http.port | quote }}
- name: CONTROLLERS
  value: {{ ternary 0 (int $values.controllers.replicas) $values.controllers.separate | quote }}
{{- if and $values.rack.label (not $values.rack.lookup.enabled) }}
- name: ZONE
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['{{ $values.rack.label }}']
{{- end }}
{{- if eq .kind "broker" }}
- name: DRAIN_WAIT_SECONDS
  value: {{ ternary 0 (int $values.drain.waitSeconds) (eq (int $values.replicas) 1) | quote }}
- name: DRAIN_TIMEOUT_SECONDS
  value: {{ $values.drain.timeoutSeconds | quote }}
- name: WEIRLOG_BOOTSTRAP_SERVER
  value: 127.0.0.1:{{ $values.listeners.client.port }}
{{- $schemas := include "weirlog.schemas" .root | fromJson }}
{{- if $schemas.enabled }}
- name: WEIRLOG_SCHEMAS_PORT
  value: {{ $schemas.port | quote }}
{{- end }}
{{- $kafka := include "weirlog.kafka" .root | fromJson }}
{{- if $kafka.enabled }}
- name: WEIRLOG_KAFKA_PORT
  value: {{ $kafka.port | quote }}
{{- end }}
{{- with $kafka.external }}
{{- if .enabled }}
- name: WEIRLOG_KAFKA_EXTERNAL_PORT
  value: {{ .port | quote }}
- name: KAFKA_HOST
  {{- if .host }}
  value: {{ .host | quote }}
  {{- else }}
  valueFrom:
    fieldRef:
      fieldPath: status.hostIP
  {{- end }}
{{- if eq .type "NodePort" }}
- name: KAFKA_NODE_PORT
  value: {{ .nodePort | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if gt (int .volumes) 1 }}
- name: WEIRLOG_DATA_DIRS
  value: /var/lib/weirlog{{ range $number := untilStep 1 (int .volumes) 1 }},/var/lib/weirlog-{{ $number }}{{ end }}
{{- end }}
{{- with ternary $values.controllers.javaOpts "" (eq .kind "controller") | default $values.javaOpts }}
- name: NODE_JAVA_OPTS
  value: {{ . | trim | quote }}
{{- end }}
{{- with index $values.config "logging.format" }}
# The image has chosen JSON in the same way, which would win over the file.
- name: WEIRLOG_LOGGING_FORMAT
  value: {{ . | quote }}
{{- end }}
{{- if $values.tls.enabled }}
{{ include "weirlog.nodeTlsEnv" .root }}
{{- end }}
{{- if (include "weirlog.auth" .root | fromJson).enabled }}
{{ include "weirlog.nodeAuthEnv" .root }}
{{- end }}
{{- if and (eq .kind "broker") (default dict $values.archive).url }}
{{ include "weirlog.archiveEnv" $values.archive }}
{{- end }}
{{- end -}}
