{{/* The input of `weirlog apply`: the value declare, and the logins of the chart's own pods. */}}

{{- define "weirlog.applyValues" -}}
{{- mergeOverwrite (dict "enabled" true "timeoutSeconds" 1800) (default dict .Values.apply) | toJson -}}
{{- end -}}

{{/* The secret in which the chart draws the token of the canary or the mirror; empty if it draws none. Given: root, name. */}}
{{- define "weirlog.companionSecret" -}}
{{- $own := get .root.Values .name | default dict -}}
{{- $certificateLogsIn := and (include "weirlog.commandsUseTls" .root) $own.clientCertificateSecret (ne .root.Values.tls.clientAuth "none") -}}
{{- if and (or $own.enabled $own.from) (include "weirlog.isOn" .root.Values.auth) (not $own.existingSecret) (not $certificateLogsIn) -}}
{{ include "weirlog.fullname" .root }}-{{ .name }}
{{- end -}}
{{- end -}}

{{/* The chart's own users. A standby applies them too, because each site has its own. */}}
{{- define "weirlog.ownUsers" -}}
{{- with include "weirlog.companionSecret" (dict "root" . "name" "canary") }}
{{- $topic := regexFind "[\\w.-]*weirlog-canary[\\w.-]*" (join " " $.Values.canary.extraArgs) | default "weirlog-canary" }}
weirlog-canary:
  per-site: true
  token-secrets: [{{ quote . }}]
  read: [{{ $topic }}]
  write: [{{ $topic }}]
  group: [{{ $topic }}]
  operation: ["create:topic:{{ $topic }}", "describe-configs:topic:{{ $topic }}", "alter:topic:{{ $topic }}", "delete:group:{{ $topic }}"]
{{- end }}
{{- with include "weirlog.companionSecret" (dict "root" . "name" "mirror") }}
mirror-target:
  per-site: true
  token-secrets: [{{ quote . }}]
  group: ["*"]
  operation: ["all:topic:*", "delete:group:*", "alter:cluster", "alter-configs:cluster"]
{{- end }}
{{- with and (include "weirlog.isOn" .Values.auth) (default dict .Values.mirror).sharedSecret }}
mirror-source:
  per-site: true
  token-secrets: [{{ quote . }}]
  read: ["*", __delayed]
  operation: ["describe-configs:topic:*", "describe:group:*", "describe:cluster", "describe-configs:cluster", "cluster-action:cluster"]
{{- end }}
{{- end -}}

{{/* The file for a secret's NAME or NAME/KEY, which it also adds to `items`. Given: items, the default key, and that text. */}}
{{- define "weirlog.secretFile" -}}
{{- $item := ternary (last .) (printf "%s/%s" (last .) (index . 1)) (contains "/" (last .)) -}}
{{- $_ := set (first .) $item (dict "secret" (dict "name" (dir $item) "items" (list (dict "key" (base $item) "path" $item)))) -}}
/etc/weirlog-secrets/{{ $item }}
{{- end -}}

{{/*
Empty if there is nothing to apply, or if maintenance may keep the cluster from answering. Otherwise:
  file       the declaration, with files in the place of secrets
  secrets    the sources of a projected volume with these files
  arguments  those of `weirlog apply`
*/}}
{{- define "weirlog.declaration" -}}
{{- $apply := include "weirlog.applyValues" . | fromJson -}}
{{- $declared := deepCopy (default dict .Values.declare) -}}
{{- if and $declared (default dict .Values.mirror).from (not (kindIs "bool" $apply.standby)) -}}
{{- fail "with declare and mirror.from, set apply.standby: true in the site that begins as the standby, and false in the other" -}}
{{- end -}}
{{- range $name, $user := include "weirlog.ownUsers" . | fromYaml -}}
{{- $users := default dict $declared.users -}}
{{- if hasKey $users $name -}}
{{- fail (printf "the chart declares the user %s itself: remove it from declare.users" $name) -}}
{{- end -}}
{{- $_ := set $declared "users" (set $users $name $user) -}}
{{- end -}}
{{- $items := dict -}}
{{- range $user := default dict $declared.users | values | compact -}}
{{- if hasKey $user "token-secrets" -}}
{{- $files := list -}}
{{- range get $user "token-secrets" -}}
{{- $files = append $files (include "weirlog.secretFile" (list $items "token" .)) -}}
{{- end -}}
{{- $_ := set (unset $user "token-secrets") "token-files" $files -}}
{{- end -}}
{{- with get $user "password-secret" -}}
{{- $_ := set (unset $user "password-secret") "password-file" (include "weirlog.secretFile" (list $items "password" .)) -}}
{{- end -}}
{{- end -}}
{{- $secrets := list -}}
{{- range $items -}}
{{- $secrets = append $secrets . -}}
{{- end -}}
{{- if and $declared $apply.enabled (not ((default dict .Values.maintenance).pods | default list | compact)) -}}
{{- $arguments := list (ternary "" "--standby" (not $apply.standby)) "/etc/weirlog/declare.yaml" | compact -}}
{{- dict "file" (toYaml $declared) "secrets" $secrets "arguments" $arguments | toJson -}}
{{- else -}}
{}
{{- end -}}
{{- end -}}
