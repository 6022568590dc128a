{{- /* `helm upgrade --reuse-values` from an older chart brings no defaults for these values. */}}
{{- $canary := default dict .Values.canary }}
{{- if $canary.enabled }}
{{- $brokers := printf "--bootstrap-server=%s:%v" (include "weirlog.fullname" .) .Values.listeners.client.port }}
{{- $command := list "weirlog" "canary" $brokers "--metrics-host=0.0.0.0" "--metrics-port=7170" }}
{{- /* The pod may reach the first broker before the others have joined, and the default would be 1 then. */}}
{{- if not (regexMatch "(^| )(-r|--replica)" (join " " $canary.extraArgs)) }}
{{- $command = append $command (printf "--replication-factor=%d" (min 3 .Values.replicas)) }}
{{- end }}
{{- $resources := dict "requests" (dict "cpu" "50m" "memory" "256Mi") "limits" (dict "memory" "512Mi") }}
{{- include "weirlog.companion" (dict "root" . "name" "canary" "command" $command "port" 7170 "resources" $resources) }}
{{- end }}
