{{- /*
The same pod runs twice. With --wait, Helm starts a hook only when all pods are ready, and some need their tokens for
that. So an ordinary job applies the declaration at once. The hook makes Helm wait for the result, and report a failure.
*/}}
{{- with include "weirlog.declaration" . | fromJson }}
{{- $apply := include "weirlog.applyValues" $ | fromJson }}
{{- $name := print (include "weirlog.fullname" $) "-apply" }}
{{- $labels := include "weirlog.clientLabels" $ | fromYaml | toJson }}
{{- $pod := dict "root" $ "name" "apply" "secrets" .secrets "env" (dict "BROKERS" $.Values.replicas)
      "files" (dict "declare.yaml" .file "apply.sh" ($.Files.Get "files/apply.sh")) }}
{{- $template := include "weirlog.jobTemplate" (set $pod "command" (concat (list "sh" "/etc/weirlog/apply.sh") .arguments)) }}
{{- /* The pod of a job is immutable, and a finished job does not run again. So each revision needs another name. */}}
{{- $jobs := dict (printf "%s-%s" $name (print $.Release.Revision $template | sha256sum | trunc 8)) false }}
{{- if include "weirlog.isConnected" $ }}
{{- $_ := set $jobs $name true }}
{{- end }}
{{- range $job, $isHook := $jobs }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $job }}
  labels: {{ $labels }}
  annotations:
    {{- if $isHook }}
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    {{- else }}
    # Argo CD runs this hook beside the other objects, and reports its failure.
    argocd.argoproj.io/hook: Sync
    {{- end }}
spec:
  # A change by the other job can make one attempt fail.
  backoffLimit: 1
  activeDeadlineSeconds: {{ $apply.timeoutSeconds }}
  ttlSecondsAfterFinished: 600
  template:
    {{- $template | nindent 4 }}
{{- end }}
{{- if $apply.checkSchedule }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "weirlog.fullname" $ }}-drift
  labels: {{ $labels }}
spec:
  schedule: {{ quote $apply.checkSchedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: {{ $apply.timeoutSeconds }}
      template:
        {{- include "weirlog.jobTemplate" (set $pod "command" (concat (list "weirlog" "apply" "--check") .arguments)) | nindent 8 }}
{{- end }}
{{- end }}
