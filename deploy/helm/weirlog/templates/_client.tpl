{{/*
The pod of a command that is a client of the cluster. Given:
  root      the chart's own context
  name      of the container
  command   a list
  env       variables besides those that every client needs, by name
  variables further variables, as a list in the form of Kubernetes. They replace none of env
  files     only for the check. It gets any certificate and token that exist, since the running revision may need them
  serviceAccount  only for a client of Kubernetes, which gets no certificate or token of the cluster
*/}}
{{- define "weirlog.clientPod" -}}
{{- $values := .root.Values -}}
{{- $tls := and (not .serviceAccount) (or .files (include "weirlog.commandsUseTls" .root)) -}}
{{- $hooks := default dict $values.hooks -}}
restartPolicy: Never
{{- /* An account of the user may carry pull secrets. The chart's own may not exist yet. */}}
{{- with .serviceAccount | default (ternary "" $values.serviceAccount.name $values.serviceAccount.create) }}
serviceAccountName: {{ . }}
{{- end }}
automountServiceAccountToken: {{ not (empty .serviceAccount) }}
enableServiceLinks: false
{{ include "weirlog.clientPlacement" .root | trim }}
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
      {{- range .variables }}
      {{- if not (hasKey $.env .name) }}
      {{- list . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- if $tls }}
      {{- include "weirlog.tlsEnv" .root | nindent 6 }}
      {{- end }}
      {{- if and (not .serviceAccount) (or .files (include "weirlog.auth" .root | fromJson).enabled) }}
      {{- include "weirlog.authEnv" .root | nindent 6 }}
      {{- end }}
    resources:
      {{- with $hooks.resources }}
      {{- toYaml . | nindent 6 }}
      {{- else }}
      {{- /* A quota on limits.cpu refuses pods without one. The request must not exceed it. */}}
      {{- $limits := pick (default dict (default dict $values.resources).limits) "cpu" }}
      {{- $isSmall := regexMatch "^([0-9]{1,2}m|0|0?[.]0[0-9]*)$" (toString $limits.cpu) }}
      requests: {cpu: {{ ternary $limits.cpu "100m" $isSmall }}, memory: 256Mi}
      limits: {{ set $limits "memory" "768Mi" | toJson }}
      {{- end }}
    securityContext:
      {{- toYaml $values.containerSecurityContext | nindent 6 }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- if .files }}
      {{- include "weirlog.fileMounts" . | nindent 6 }}
      {{- end }}
      {{- if $tls }}
      {{- include "weirlog.tlsMounts" .root | nindent 6 }}
      {{- end }}
volumes:
  - name: tmp
    emptyDir:
      sizeLimit: 64Mi
  {{- if .files }}
  {{- include "weirlog.fileVolumes" . | nindent 2 }}
  {{- end }}
  {{- if $tls }}
  {{- include "weirlog.tlsVolumes" (dict "root" .root "optional" .files) | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* The machines, pull secrets and user of a client's pod. */}}
{{- define "weirlog.clientPlacement" -}}
{{- $values := .Values -}}
{{- $hooks := default dict $values.hooks -}}
{{- with default $values.nodeSelector $hooks.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with default $values.tolerations $hooks.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with default (pick (default dict $values.affinity) "nodeAffinity") $hooks.affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
securityContext:
  {{- include "weirlog.podSecurityContext" . | nindent 2 }}
{{- end -}}

{{/* No node's: the Services must not lead to such a pod. */}}
{{- define "weirlog.clientLabels" -}}
app.kubernetes.io/name: {{ include "weirlog.name" . }}-test
app.kubernetes.io/instance: {{ .Release.Name }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/*
Given: the brokers' labels or annotations. Two kinds are not inherited: Kubernetes refuses one that names a missing
container, and an injected sidecar would keep the pod from ending.
*/}}
{{- define "weirlog.inheritable" -}}
{{- $inherited := dict -}}
{{- range $key, $value := . -}}
{{- $injects := and (regexMatch "inject|^dapr[.]io/enabled$" $key) (not (has $value (list "false" "disabled"))) -}}
{{- if not (or $injects (hasPrefix "container." $key)) -}}
{{- $_ := set $inherited $key $value -}}
{{- end -}}
{{- end -}}
{{- toYaml $inherited -}}
{{- end -}}

{{- define "weirlog.clientAnnotations" -}}
{{- (default dict .Values.hooks).podAnnotations | default (include "weirlog.inheritable" .Values.podAnnotations | fromYaml) | toYaml -}}
{{- end -}}

{{/* Admission and network policies may demand the brokers' labels of every pod. */}}
{{- define "weirlog.clientPodLabels" -}}
{{- $given := (default dict .Values.hooks).podLabels | default (include "weirlog.inheritable" .Values.podLabels | fromYaml) -}}
{{- merge (include "weirlog.clientLabels" . | fromYaml) $given | toYaml -}}
{{- end -}}

{{/* The pod template of a job. Given: the same as weirlog.clientPod. */}}
{{- define "weirlog.jobTemplate" -}}
{{- /* The proxy of a service mesh would keep the job from ending, so only hooks.podAnnotations can ask for one. */ -}}
{{- $noProxy := dict "sidecar.istio.io/inject" "false" "linkerd.io/inject" "disabled" -}}
{{- $own := (default dict .root.Values.hooks).podAnnotations | default dict -}}
metadata:
  labels:
    {{- include "weirlog.clientPodLabels" .root | nindent 4 }}
  annotations:
    {{- merge dict $own $noProxy (include "weirlog.clientAnnotations" .root | fromYaml) | toYaml | nindent 4 }}
    {{- with .files }}
    {{- include "weirlog.fileAnnotations" . | nindent 4 }}
    {{- end }}
spec:
  {{- include "weirlog.clientPod" . | nindent 2 }}
{{- end -}}
