{{/* Comparisons with the running release. Tools that only render the chart see none. */}}

{{- define "weirlog.liveConfigMap" -}}
{{- lookup "v1" "ConfigMap" .Release.Namespace (include "weirlog.fullname" .) | toJson -}}
{{- end -}}

{{/* "true" if Helm is connected to Kubernetes. The lookup of a list is empty only without a connection. */}}
{{- define "weirlog.isConnected" -}}
{{- if or (include "weirlog.liveConfigMap" . | fromJson) (lookup "v1" "Secret" .Release.Namespace "") }}true{{ end -}}
{{- end -}}

{{/*
What cannot be changed where a release runs: its nodes would begin another cluster, or not start. `helm template` sees no
cluster, so the nodes refuse it too.
*/}}
{{- define "weirlog.checkRunning" -}}
{{- $running := include "weirlog.liveConfigMap" . | fromJson -}}
{{- if $running -}}
{{- $before := index $running.data "weirlog.yaml" | fromYaml -}}
{{- $after := index (include "weirlog.files" . | fromYaml) "weirlog.yaml" | fromYaml -}}
{{- if ne (index $before "cluster.id") (index $after "cluster.id") -}}
{{- fail (printf "clusterId is %s where this release runs, and its data belong to it: set it back" (index $before "cluster.id")) -}}
{{- end -}}
{{- if ne (int (index $before "raft.port")) (int (index $after "raft.port")) -}}
{{- fail (printf "listeners.raft.port is %d where this release runs, and controllers keep their addresses: set it back" (int (index $before "raft.port"))) -}}
{{- end -}}
{{- $first := index $before "controller.quorum" | splitList "," | first -}}
{{- if ne $first (index $after "controller.quorum" | splitList "," | first) -}}
{{- fail (printf "the metadata are kept by %s and others, who keep their names: controllers.separate and clusterDomain cannot be changed where a release runs. Set them back, or install a second release and move the data" $first) -}}
{{- end -}}
{{- $unchosen := list -}}
{{- range $value, $state := include "weirlog.defaulted" . | fromJson -}}
{{- if not (has (get $running.data $value) (list "on" $state)) -}}
{{- $unchosen = append $unchosen (print $value ".enabled") -}}
{{- end -}}
{{- end -}}
{{- with $unchosen -}}
{{- fail (printf "the defaults could switch on %s, which can lock clients out of this running release: set each to true, or to false if the release runs without it (docs/guides/kubernetes.md#users-and-rights)" (join " and " .)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
What runs of a StatefulSet now; nothing where Helm only renders. Given: root, name.
*/}}
{{- define "weirlog.running" -}}
{{- lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name | toJson -}}
{{- end -}}

{{/* The number of brokers before an upgrade. The StatefulSet is absent while volumes grow. */}}
{{- define "weirlog.replicasBefore" -}}
{{- if .Release.IsUpgrade -}}
{{- $running := include "weirlog.running" (dict "root" . "name" (include "weirlog.fullname" .)) | fromJson -}}
{{- $recorded := include "weirlog.liveConfigMap" . | fromJson | dig "data" "brokers" 0 -}}
{{- dig "spec" "replicas" $recorded $running | int -}}
{{- else -}}
0
{{- end -}}
{{- end -}}

{{/*
Kubernetes changes no volumes of a StatefulSet, and says so after half of the upgrade. Given: root, name, persistence,
volumes.
*/}}
{{- define "weirlog.checkVolumes" -}}
{{- $running := include "weirlog.running" . | fromJson -}}
{{- if $running -}}
{{- $how := "is not changed by an upgrade alone: see 'Larger volumes' in docs/guides/kubernetes.md" -}}
{{- $claims := dig "spec" "volumeClaimTemplates" list $running -}}
{{- if ne (len $claims) (ternary (int .volumes) 0 .root.Values.persistence.enabled) -}}
{{- fail (printf "the pods of %s have %d volumes each, and that %s" .name (len $claims) $how) -}}
{{- end -}}
{{- $persistence := .persistence -}}
{{- range $claims -}}
{{- $size := .spec.resources.requests.storage -}}
{{- if ne (include "weirlog.bytes" $size) (include "weirlog.bytes" $persistence.size) -}}
{{- fail (printf "the volumes of %s have %s, not %s, and that %s" $.name $size $persistence.size $how) -}}
{{- end -}}
{{- if ne (default "" .spec.storageClassName) $persistence.storageClass -}}
{{- fail (printf "the volumes of %s have the storage class %q, and that %s" $.name (default "" .spec.storageClassName) $how) -}}
{{- end -}}
{{- end -}}
{{- else -}}
{{- $claim := printf "%s-%s-0" (ternary (printf "data-%d" (int .volumes)) "data" .root.Values.persistence.enabled) .name -}}
{{- if lookup "v1" "PersistentVolumeClaim" .root.Release.Namespace $claim -}}
{{- fail (printf "the claim %s would no longer be mounted, and the number of volumes cannot be lowered: set persistence back" $claim) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The facts that files/check.sh compares between the running revision and the next one. */}}
{{- define "weirlog.facts" -}}
{{- $pods := list -}}
{{- $volumes := list -}}
{{- range list "brokers" "controllers" -}}
{{- with (include (printf "%s/%s.yaml" $.Template.BasePath .) $ | fromYaml).spec -}}
{{- $pods = append $pods (pick . "template" "updateStrategy") -}}
{{- range .volumeClaimTemplates -}}
{{- $volumes = append $volumes (list .metadata .spec.storageClassName (include "weirlog.bytes" .spec.resources.requests.storage)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
brokers: {{ .Values.replicas | quote }}
controllers: {{ .Values.controllers.replicas | quote }}
pods: {{ toJson $pods | sha256sum | quote }}
volumes: {{ toJson $volumes | sha256sum | quote }}
port: {{ .Values.listeners.client.port | quote }}
tls: {{ include "weirlog.tlsMode" . | quote }}
auth: {{ include "weirlog.authMode" . | quote }}
networkPolicy: {{ include "weirlog.isOn" .Values.networkPolicy | empty | ternary "off" "on" | quote }}
held: {{ join " " (default dict .Values.maintenance).pods | quote }}
{{- end -}}
