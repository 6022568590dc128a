{{/*
The StatefulSet of brokers, or that of controllers. Given:
  root     the chart's own context
  kind     broker or controller
  name, replicas, firstNodeId, resources, persistence, volumes, nodeSelector, tolerations, affinity
*/}}
{{- define "weirlog.statefulset" -}}
{{- $root := .root -}}
{{- $values := .root.Values -}}
{{- $kafka := include "weirlog.kafka" $root | fromJson -}}
{{- $schemas := include "weirlog.schemas" $root | fromJson -}}
{{- $auth := include "weirlog.auth" $root | fromJson -}}
{{- $archive := ternary (default dict $values.archive) dict (eq .kind "broker") -}}
{{- $files := include "weirlog.files" $root | fromYaml -}}
{{- $looksUpRack := not (empty $root.Values.rack.lookup.enabled) -}}
{{- $update := default dict $values.updateStrategy -}}
{{- if $root.Release.IsUpgrade -}}
{{- include "weirlog.checkVolumes" . -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote .name }}
  labels:
    {{- include "weirlog.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .kind }}
spec:
  serviceName: {{ include "weirlog.fullname" $root }}-nodes
  replicas: {{ .replicas }}
  # A quorum needs several to become ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ default "RollingUpdate" $update.type }}
    {{- if and $update.partition (ne (toString $update.type) "OnDelete") }}
    rollingUpdate:
      partition: {{ $update.partition }}
    {{- end }}
  selector:
    matchLabels:
      {{- include "weirlog.selector" $root | nindent 6 }}
      app.kubernetes.io/component: {{ .kind }}
  template:
    metadata:
      labels:
        {{- include "weirlog.selector" $root | nindent 8 }}
        app.kubernetes.io/component: {{ .kind }}
        {{- with $values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with $values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        {{- include "weirlog.fileAnnotations" $files | nindent 8 }}
        checksum/config: {{ include "weirlog.files" $root | sha256sum }}
        # The ServiceMonitor reads each pod by its own scheme, which differs while pods restart with another tls.http.
        weirlog.io/metrics: {{ include "weirlog.monitorScheme" $root }}
        {{- with $values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "weirlog.serviceAccount" $root | quote }}
      automountServiceAccountToken: {{ $looksUpRack }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ $values.terminationGracePeriodSeconds }}
      {{- with $values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with $values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      securityContext:
        {{- include "weirlog.podSecurityContext" $root | nindent 8 }}
      affinity:
        {{- include "weirlog.affinity" . | nindent 8 }}
      {{- with $values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        - {{- toYaml . | nindent 10 }}
          {{- if not .labelSelector }}
          labelSelector:
            matchLabels:
              {{- include "weirlog.selector" $root | nindent 14 }}
              app.kubernetes.io/component: {{ $.kind }}
          {{- end }}
        {{- end }}
      {{- end }}
      {{- with .nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if or $looksUpRack $values.initContainers }}
      initContainers:
        {{- if $looksUpRack }}
        {{- include "weirlog.rackContainer" . | nindent 8 }}
        {{- end }}
        {{- with $values.initContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - name: weirlog
          image: {{ include "weirlog.image" $root | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          command: [sh, /etc/weirlog/start.sh]
          env:
            {{- include "weirlog.env" . | nindent 12 }}
            {{- with $values.extraEnvVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if eq .kind "broker" }}
            - name: client
              containerPort: {{ $values.listeners.client.port }}
            {{- if $kafka.enabled }}
            - name: kafka
              containerPort: {{ $kafka.port }}
            {{- end }}
            {{- if $kafka.external.enabled }}
            - name: kafka-external
              containerPort: {{ $kafka.external.port }}
            {{- end }}
            {{- if $schemas.enabled }}
            - name: schemas
              containerPort: {{ $schemas.port }}
            {{- end }}
            {{- end }}
            - name: internal
              containerPort: {{ $values.listeners.internal.port }}
            - name: raft
              containerPort: {{ $values.listeners.raft.port }}
            - name: http
              containerPort: {{ $values.listeners.http.port }}
          # A node answers probes without TLS and without a certificate, also with tls.http.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            {{- toYaml $values.probes.startup | nindent 12 }}
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            {{- toYaml $values.probes.readiness | nindent 12 }}
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            {{- toYaml $values.probes.liveness | nindent 12 }}
          {{- if eq .kind "broker" }}
          lifecycle:
            preStop:
              exec:
                command: [sh, /etc/weirlog/drain.sh, /proc/1/fd/1]
          {{- end }}
          resources:
            {{- toYaml .resources | nindent 12 }}
          securityContext:
            {{- toYaml $values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/weirlog
            {{- range $number := untilStep 1 (int .volumes) 1 }}
            - name: data-{{ $number }}
              mountPath: /var/lib/weirlog-{{ $number }}
            {{- end }}
            {{- include "weirlog.fileMounts" . | nindent 12 }}
            - name: tmp
              mountPath: /tmp
            {{- if $looksUpRack }}
            - name: rack
              mountPath: /rack
              readOnly: true
            {{- end }}
            {{- if $values.tls.enabled }}
            {{- include "weirlog.tlsMounts" $root | nindent 12 }}
            {{- end }}
            {{- if $auth.enabled }}
            - name: auth
              mountPath: /etc/weirlog-auth
              readOnly: true
            - name: metrics-token
              mountPath: /etc/weirlog-metrics
              readOnly: true
            {{- end }}
            {{- if $auth.serviceAccountIssuer }}
            - {name: kubernetes, mountPath: /etc/weirlog-kubernetes, readOnly: true}
            {{- end }}
            {{- if $archive.existingSecret }}
            - name: archive-credentials
              mountPath: /etc/weirlog-archive
              readOnly: true
            {{- end }}
            {{- with $values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- include "weirlog.fileVolumes" (dict "root" $root "files" $files) | nindent 8 }}
        - name: tmp
          emptyDir:
            sizeLimit: {{ (default dict $values.tmp).sizeLimit | default "1Gi" }}
        {{- if $looksUpRack }}
        - name: rack
          emptyDir:
            sizeLimit: 1Mi
        {{- end }}
        {{- if $values.tls.enabled }}
        {{- include "weirlog.tlsVolumes" (dict "root" $root) | nindent 8 }}
        {{- end }}
        {{- if $auth.enabled }}
        - name: auth
          secret:
            secretName: {{ include "weirlog.authSecret" $root | quote }}
            items: [{key: token, path: token}]
        {{- end }}
        {{- with include "weirlog.metricsSecret" $root }}
        - name: metrics-token
          secret:
            secretName: {{ quote . }}
            items: [{key: token, path: token}]
            {{- if and (not $auth.existingMetricsSecret) (include "weirlog.hasTokenJob" $root) }}
            # Nodes do not wait for the job, which may be unable to reach Kubernetes.
            optional: true
            {{- end }}
        {{- end }}
        {{- if $auth.serviceAccountIssuer }}
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- with $archive.existingSecret }}
        - name: archive-credentials
          secret:
            secretName: {{ . | quote }}
            items: [{key: credentials, path: credentials}]
        {{- end }}
        {{- if not $values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- range $number := untilStep 1 (int .volumes) 1 }}
        - name: data-{{ $number }}
          emptyDir: {}
        {{- end }}
        {{- end }}
        {{- with $values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if $values.persistence.enabled }}
  volumeClaimTemplates:
    {{- range $number := until (int .volumes) }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ ternary "data" (printf "data-%d" $number) (eq $number 0) }}
        {{- with $values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $.persistence.size }}
    {{- end }}
  {{- end }}
{{- end -}}

{{- define "weirlog.affinity" -}}
{{- $root := .root -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict
      "app.kubernetes.io/name" (include "weirlog.name" $root)
      "app.kubernetes.io/instance" $root.Release.Name
      "app.kubernetes.io/component" .kind)) -}}
{{- if .affinity -}}
{{ toYaml .affinity }}
{{- else if eq $root.Values.antiAffinity "hard" -}}
{{ toYaml (dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))) }}
{{- else if eq $root.Values.antiAffinity "soft" -}}
{{ toYaml (dict "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term)))) }}
{{- else -}}
{}
{{- end -}}
{{- end -}}
