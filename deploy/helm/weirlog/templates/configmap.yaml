{{- include "weirlog.check" . -}}
{{- if .Release.IsUpgrade -}}
{{- include "weirlog.checkRunning" . -}}
{{- end -}}
{{- $live := (include "weirlog.liveConfigMap" . | fromJson).data -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "weirlog.fullname" . }}
  labels:
    {{- include "weirlog.labels" . | nindent 4 }}
data:
  {{- include "weirlog.facts" . | nindent 2 }}
  {{- /* Holds are not part of the pod template, where a change would restart every pod. */}}
  {{- range (default dict .Values.maintenance).pods | default list | compact | uniq }}
  hold-{{ . }}: "true"
  {{- end }}
  {{- /* Only the pods of charts before 0.4 start from these files. */}}
  {{- if and $live (or (not $live.pods) $live.frozen) }}
  frozen: The files here are those of the chart before 0.4. Newer pods have theirs in their annotations.
  {{- pick $live "weirlog.yaml" "start.sh" "drain.sh" | toYaml | nindent 2 }}
  {{- else }}
  {{- include "weirlog.files" . | nindent 2 }}
  {{- end }}
