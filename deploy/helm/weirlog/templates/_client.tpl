{{/*
The spec of every pod that is no node's: those of hooks, of the canary and of the mirror. Given:
  root       the chart's own context
  name       of the container
  command    a list
  resources  those of the user, if any
  defaults   the resources otherwise
  container  further fields of the container, as YAML
  mounts, volumes  those besides /tmp, as YAML
  tmpSize    the limit of /tmp, unless it is 64Mi
  serviceAccount   only for a client of Kubernetes
*/}}
{{- define "weirlog.commandPod" -}}
{{- $values := .root.Values -}}
{{- $hooks := default dict $values.hooks -}}
{{- /* An account of the user may carry pull secrets. The chart's own may not exist yet, or have rights on the archive. */}}
{{- with .serviceAccount | default (ternary "" $values.serviceAccount.name $values.serviceAccount.create) }}
serviceAccountName: {{ quote . }}
{{- end }}
automountServiceAccountToken: {{ not (empty .serviceAccount) }}
enableServiceLinks: false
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
  - name: {{ quote . }}
  {{- end }}
{{- end }}
securityContext:
  {{- include "weirlog.podSecurityContext" .root | nindent 2 }}
containers:
  - name: {{ .name }}
    image: {{ include "weirlog.image" .root | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    command: {{ toJson .command }}
    {{- .container | nindent 4 }}
    resources: {{ if .resources }}{{ toJson .resources }}{{ else }}{{ include "weirlog.withCpuLimit" (list .root .defaults) }}{{ end }}
    securityContext:
      {{- toYaml $values.containerSecurityContext | nindent 6 }}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- .mounts | nindent 6 }}
volumes:
  - name: tmp
    emptyDir: {sizeLimit: {{ default "64Mi" .tmpSize }}}
  {{- .volumes | nindent 2 }}
{{- end -}}

{{/* The labels of such a pod. Policies may demand the brokers' labels of every pod. Given: root, and its own labels. */}}
{{- define "weirlog.commandPodLabels" -}}
{{- $values := (first .).Values -}}
{{- $given := (default dict $values.hooks).podLabels | default (include "weirlog.inheritable" $values.podLabels | fromYaml) -}}
{{- merge dict (last .) $given | toYaml -}}
{{- end -}}

{{/*
The pod of a hook. Given:
  root, name, command, serviceAccount  as for weirlog.commandPod. With an account it gets no certificate or token
  env       variables besides those that every client needs, by name
  variables further variables, as a list in the form of Kubernetes. They replace none of env
  files     texts by their names in /etc/weirlog
  secrets   the sources of a projected volume at /etc/weirlog-secrets
  isCheck   the check gets any certificate and token that exist, since the running revision may need them
*/}}
{{- define "weirlog.clientPod" -}}
{{- $tls := and (not .serviceAccount) (or .isCheck (include "weirlog.commandsUseTls" .root)) -}}
{{- $mounts := list -}}
{{- $volumes := list -}}
{{- if .files -}}
{{- $mounts = append $mounts (include "weirlog.fileMounts" .) -}}
{{- $volumes = append $volumes (include "weirlog.fileVolumes" .) -}}
{{- end -}}
{{- with .secrets -}}
{{- $mounts = append $mounts "- {name: secrets, mountPath: /etc/weirlog-secrets, readOnly: true}" -}}
{{- $volumes = append $volumes (printf "- {name: secrets, projected: {defaultMode: 0440, sources: %s}}" (toJson .)) -}}
{{- end -}}
{{- if $tls -}}
{{- $mounts = append $mounts (include "weirlog.tlsMounts" .root) -}}
{{- $volumes = append $volumes (include "weirlog.tlsVolumes" (dict "root" .root "optional" .isCheck)) -}}
{{- end -}}
restartPolicy: Never
{{ include "weirlog.commandPod" (dict
      "root" .root "name" .name "command" .command "serviceAccount" .serviceAccount
      "resources" (default dict .root.Values.hooks).resources
      "defaults" (dict "requests" (dict "cpu" "100m" "memory" "256Mi") "limits" (dict "memory" "768Mi"))
      "container" (include "weirlog.clientEnv" (set (omit . "tls") "tls" $tls))
      "mounts" (join "\n" $mounts) "volumes" (join "\n" $volumes)) | trim }}
{{- end -}}

{{/* Given: the same as weirlog.clientPod, and tls. */}}
{{- define "weirlog.clientEnv" -}}
env:
  - name: WEIRLOG_BOOTSTRAP_SERVER
    value: "{{ include "weirlog.fullname" .root }}:{{ .root.Values.listeners.client.port }}"
  {{- range $name, $value := .env }}
  - name: {{ $name }}
    value: {{ $value | quote }}
  {{- end }}
  {{- range .variables }}
  {{- if not (hasKey $.env .name) }}
  {{- list . | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  {{- if .tls }}
  {{- include "weirlog.tlsEnv" .root | nindent 2 }}
  {{- end }}
  {{- if and (not .serviceAccount) (or .isCheck (include "weirlog.auth" .root | fromJson).enabled) }}
  {{- include "weirlog.authEnv" . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* No node's: the Services must not lead to such a pod. */}}
{{- define "weirlog.clientLabels" -}}
app.kubernetes.io/name: {{ include "weirlog.name" . }}-test
app.kubernetes.io/instance: {{ quote .Release.Name }}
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

{{- define "weirlog.clientPodLabels" -}}
{{- include "weirlog.commandPodLabels" (list . (include "weirlog.clientLabels" . | fromYaml)) -}}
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
