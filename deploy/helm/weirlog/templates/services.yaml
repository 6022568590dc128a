{{- $kafka := include "weirlog.kafka" . | fromJson -}}
{{- $schemas := include "weirlog.schemas" . | fromJson -}}
# Names for each node, also while it is not ready: a quorum must form before any node is.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "weirlog.fullname" . }}-nodes
  labels:
    {{- include "weirlog.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  {{- with include "weirlog.ipFamilies" . }}
  {{- . | trim | nindent 2 }}
  {{- end }}
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "weirlog.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ .Values.listeners.client.port }}, targetPort: {{ .Values.listeners.client.port }}, {{ include "weirlog.appProtocol" . }}}
    - {name: internal, port: {{ .Values.listeners.internal.port }}, targetPort: internal, {{ include "weirlog.appProtocol" . }}}
    - {name: raft, port: {{ .Values.listeners.raft.port }}, targetPort: raft, {{ include "weirlog.appProtocol" . }}}
    - {name: http, port: {{ .Values.listeners.http.port }}, targetPort: http, appProtocol: {{ include "weirlog.httpScheme" . }}}
    {{- if $kafka.enabled }}
    - {name: kafka, port: {{ $kafka.port }}, targetPort: {{ $kafka.port }}, appProtocol: tcp}
    {{- end }}
    {{- if $schemas.enabled }}
    - {name: schemas, port: {{ $schemas.port }}, targetPort: {{ $schemas.port }}, appProtocol: tcp}
    {{- end }}
---
{{- with include "weirlog.exposureWarning" . }}
# {{ . }}
{{- end }}
# One address for clients: any broker that is ready answers any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "weirlog.fullname" . | quote }}
  labels:
    {{- include "weirlog.labels" . | nindent 4 }}
    app.kubernetes.io/component: client
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with include "weirlog.ipFamilies" . }}
  {{- . | trim | nindent 2 }}
  {{- end }}
  type: {{ .Values.service.type }}
  selector:
    {{- include "weirlog.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: client, port: {{ .Values.listeners.client.port }}, targetPort: client, {{ include "weirlog.appProtocol" . }}}
    {{- if $kafka.enabled }}
    - {name: kafka, port: {{ $kafka.port }}, targetPort: kafka, appProtocol: tcp}
    {{- end }}
    {{- if $schemas.enabled }}
    - {name: schemas, port: {{ $schemas.port }}, targetPort: schemas, appProtocol: tcp}
    {{- end }}
    {{- if eq .Values.service.type "ClusterIP" }}
    # Other types would open the console and the metrics to the outside.
    - {name: http, port: {{ .Values.listeners.http.port }}, targetPort: http, appProtocol: {{ include "weirlog.httpScheme" . }}}
    {{- end }}
{{- if .Values.external.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "weirlog.fullname" . }}-external
  labels:
    {{- include "weirlog.labels" . | nindent 4 }}
    app.kubernetes.io/component: external
  {{- with .Values.external.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with include "weirlog.ipFamilies" . }}
  {{- . | trim | nindent 2 }}
  {{- end }}
  type: {{ .Values.external.type }}
  {{- with .Values.external.trafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with .Values.external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "weirlog.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - name: client
      port: {{ .Values.external.port }}
      targetPort: client
      {{- with include "weirlog.appProtocol" . }}
      {{ . }}
      {{- end }}
      {{- with .Values.external.nodePort }}
      nodePort: {{ . }}
      {{- end }}
    {{- if $kafka.external.enabled }}
    # Where Kafka's clients may begin: they are told where each broker is.
    - {name: kafka, port: {{ $kafka.external.port }}, targetPort: kafka-external, appProtocol: tcp}
    {{- end }}
    {{- if $schemas.external }}
    - {name: schemas, port: {{ $schemas.port }}, targetPort: schemas, appProtocol: tcp}
    {{- end }}
{{- end }}
