{{- define "weirlog.checkValues" -}}
{{- mergeOverwrite (dict "enabled" true "waitSeconds" 30 "timeoutSeconds" 240) (default dict .Values.check) | toJson -}}
{{- end -}}

{{/* The options of `weirlog cluster check-change` that describe the nodes of this revision. */}}
{{- define "weirlog.nodeOptions" -}}
{{- $first := include "weirlog.controller.firstNodeId" . | int -}}
{{- $voters := untilStep $first (add $first .Values.controllers.replicas | int) 1 -}}
--brokers {{ until (int .Values.replicas) | join "," }} --controllers {{ join "," $voters }} --data-dirs {{ default 1 .Values.persistence.volumes }}
{{- end -}}

{{/* The options that name the order in which Kubernetes restarts the pods of each StatefulSet. */}}
{{- define "weirlog.restartOptions" -}}
{{- $update := default dict .Values.updateStrategy -}}
{{- $counts := dict "0" .Values.replicas -}}
{{- if .Values.controllers.separate -}}
{{- $_ := set $counts (include "weirlog.controller.firstNodeId" .) .Values.controllers.replicas -}}
{{- end -}}
{{- if ne (toString $update.type) "OnDelete" -}}
{{- range $first, $count := $counts -}}
{{- with untilStep (add $first $update.partition | int) (add $first $count | int) 1 }} --restart {{ reverse . | join "," }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
The variables of a broker, with which the check validates the configuration. Options for the JVM are left out, because
they may need the broker's memory or volumes. References are optional, because the same upgrade may create their targets.
*/}}
{{- define "weirlog.checkedVariables" -}}
{{- $variables := include "weirlog.env" (dict "root" . "kind" "broker" "firstNodeId" 0 "volumes" (default 1 .Values.persistence.volumes)) | fromYamlArray -}}
{{- range deepCopy (default list .Values.extraEnvVars) -}}
{{- range pick (default dict .valueFrom) "secretKeyRef" "configMapKeyRef" -}}
{{- $_ := set . "optional" true -}}
{{- end -}}
{{- /* The job has no container of that name. */ -}}
{{- $_ := unset ((default dict .valueFrom).resourceFieldRef | default dict) "containerName" -}}
{{- $variables = append $variables . -}}
{{- end -}}
{{- $kept := list -}}
{{- range $variables -}}
{{- if not (regexMatch "JAVA_|^(PATH|LD_.*|POD_NAME|WEIRLOG_(BOOTSTRAP_SERVER|TOKEN|TOKEN_FILE|TLS_(CA|CERTIFICATE|KEY)))$" .name) -}}
{{- $kept = append $kept . -}}
{{- end -}}
{{- end -}}
{{- toJson $kept -}}
{{- end -}}
