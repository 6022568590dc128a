{{/*
The pod of a command that is a client of the cluster. Given:
  root      the chart's own context
  name      of the container
  command   a list
  env       variables besides those that every client needs
  serviceAccount  only for a client of Kubernetes, which gets no certificate or token of the cluster
*/}}
{{- define "weirlog.clientPod" -}}
{{- $values := .root.Values -}}
{{- $tls := and (not .serviceAccount) (include "weirlog.commandsUseTls" .root) -}}
restartPolicy: Never
{{- with .serviceAccount }}
serviceAccountName: {{ . }}
{{- end }}
automountServiceAccountToken: {{ not (empty .serviceAccount) }}
enableServiceLinks: false
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
securityContext:
  {{- include "weirlog.podSecurityContext" .root | nindent 2 }}
containers:
  - name: {{ .name }}
    image: {{ include "weirlog.image" .root | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    command: {{ toJson .command }}
    env:
      - name: WEIRLOG_BOOTSTRAP_SERVER
        value: {{ include "weirlog.fullname" .root }}:{{ $values.listeners.client.port }}
      {{- range $name, $value := .env }}
      - name: {{ $name }}
        value: {{ $value | quote }}
      {{- end }}
      {{- if $tls }}
      {{- include "weirlog.tlsEnv" .root | nindent 6 }}
      {{- end }}
      {{- if and (not .serviceAccount) (include "weirlog.auth" .root | fromJson).enabled }}
      {{- include "weirlog.authEnv" .root | nindent 6 }}
      {{- end }}
    resources:
      requests: {cpu: 100m, memory: 256Mi}
      limits: {memory: 768Mi}
    securityContext:
      {{- toYaml $values.containerSecurityContext | nindent 6 }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- if $tls }}
      {{- include "weirlog.tlsMounts" .root | nindent 6 }}
      {{- end }}
volumes:
  - name: tmp
    emptyDir:
      sizeLimit: 64Mi
  {{- if $tls }}
  {{- include "weirlog.tlsVolumes" .root | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* No node's: the Services must not lead to such a pod. */}}
{{- define "weirlog.clientLabels" -}}
app.kubernetes.io/name: {{ include "weirlog.name" . }}-test
app.kubernetes.io/instance: {{ .Release.Name }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}
