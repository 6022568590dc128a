{{- /* Helm changes nothing if one of these jobs fails. A rollback runs the job that its target revision rendered. */}}
{{- $check := include "weirlog.checkValues" . | fromJson }}
{{- if $check.enabled }}
{{- $connected := include "weirlog.isConnected" . }}
{{- /* An installation may be `helm template --dry-run=server`. */}}
{{- $appliedByHelm := false }}
{{- if .Release.IsUpgrade }}
{{- $appliedByHelm = $connected }}
{{- end }}
{{- $files := pick (include "weirlog.files" . | fromYaml) "weirlog.yaml" "start.sh" }}
{{- $_ := set $files "check.sh" (.Files.Get "files/check.sh") }}
{{- $declaration := include "weirlog.declaration" . | fromJson }}
{{- with $declaration.file }}
{{- $_ := set $files "declare.yaml" . }}
{{- end }}
{{- range $action := ternary (list "upgrade") (list "upgrade" "rollback") (empty $connected) }}
{{- $name := print (include "weirlog.fullname" $) (ternary "-check" "-check-rollback" (eq $action "upgrade")) }}
{{- $variables := include "weirlog.checkedVariables" $ | fromJsonArray }}
{{- $env := dict
      "ACTION" $action
      "RELEASE" $.Release.Name
      "RELEASE_NAMESPACE" $.Release.Namespace
      "POD_NAME" (printf "%s-0" (include "weirlog.fullname" $))
      "CHECK_OPTIONS" (printf "%s --cordon --wait %ds" (include "weirlog.nodeOptions" $) (int $check.waitSeconds))
      "RESTART_OPTIONS" (include "weirlog.restartOptions" $ | trim) }}
{{- range $fact, $value := include "weirlog.facts" $ | fromYaml }}
{{- $_ := set $env (print "NEXT_" (upper $fact)) $value }}
{{- end }}
{{- if eq $action "upgrade" }}
{{- $defaulted := list }}
{{- range $value, $state := include "weirlog.defaulted" $ | fromJson }}
{{- $defaulted = append $defaulted (printf "%s=%s" $value $state) }}
{{- end }}
{{- $_ := set $env "DEFAULTED" (join " " $defaulted) }}
{{- $_ := set $env "APPLY_ARGUMENTS" (join " " $declaration.arguments) }}
{{- with include "weirlog.replicasBefore" $ | int }}
{{- $_ := set $env "REPLICAS_BEFORE" . }}
{{- end }}
{{- /* The upgrade may name another auth.existingSecret, whose token the running brokers do not know. */}}
{{- $running := include "weirlog.running" (dict "root" $ "name" (include "weirlog.fullname" $)) | fromJson }}
{{- range dig "spec" "template" "spec" "volumes" list $running }}
{{- if and (eq .name "auth") .secret }}
{{- $variables = append $variables (dict "name" "RUNNING_TOKEN" "valueFrom" (dict "secretKeyRef" (dict "name" .secret.secretName "key" "token" "optional" true))) }}
{{- end }}
{{- end }}
{{- else }}
{{- range $secret, $_ := include "weirlog.renderedSecrets" $ | fromJson }}
{{- $role := splitList "-" $secret | last | upper }}
{{- $variables = append $variables (dict "name" (printf "NEXT_%s_TOKEN" $role) "valueFrom" (dict "secretKeyRef" (dict "name" $name "key" $secret))) }}
{{- $variables = append $variables (dict "name" (printf "LIVE_%s_TOKEN" $role) "valueFrom" (dict "secretKeyRef" (dict "name" $secret "key" "token" "optional" true))) }}
{{- end }}
{{- end }}
{{- $template := include "weirlog.jobTemplate" (dict
      "root" $
      "name" "check"
      "command" (list "sh" "/etc/weirlog/check.sh")
      "files" $files
      "isCheck" true
      "env" $env
      "variables" $variables) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* `kubectl apply` treats a hook as an ordinary job, whose pod is immutable. */}}
  name: {{ $name }}{{ if not $appliedByHelm }}-{{ sha256sum $template | trunc 7 }}{{ end }}
  labels:
    {{- include "weirlog.clientLabels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-{{ $action }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed,hook-succeeded
    {{- if not $connected }}
    argocd.argoproj.io/hook: PreSync
    {{- end }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ $check.timeoutSeconds }}
  ttlSecondsAfterFinished: 3600
  template:
    {{- $template | nindent 4 }}
{{- end }}
{{- end }}
