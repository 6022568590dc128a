{{/* These differ from the nodes' labels, so that the nodes' Services and budgets leave the pod out. */}}
{{- define "weirlog.canarySelector" -}}
app.kubernetes.io/name: {{ include "weirlog.name" . }}-canary
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}
{{- /* `helm upgrade --reuse-values` from an older chart brings no defaults for these values. */}}
{{- $canary := default dict .Values.canary }}
{{- if $canary.enabled }}
{{- $name := printf "%s-canary" (include "weirlog.fullname" .) }}
{{- $selector := include "weirlog.canarySelector" . | fromYaml }}
{{- $labels := merge dict $selector (include "weirlog.labels" . | fromYaml) }}
{{- $tls := include "weirlog.commandsUseTls" . }}
{{- $certificate := and $tls $canary.clientCertificateSecret }}
{{- if include "weirlog.isImageBefore04" . }}
{{- fail "canary.enabled needs Weirlog 0.4 or newer" }}
{{- end }}
{{- $certificateLogsIn := and $certificate (ne .Values.tls.clientAuth "none") }}
{{- if and (include "weirlog.auth" . | fromJson).enabled (not $canary.existingSecret) (not $certificateLogsIn) }}
{{- fail "with auth.enabled the canary needs a token of its own: set canary.existingSecret, as docs/guides/monitoring.md#the-canary describes" }}
{{- end }}
{{- if and $tls (eq .Values.tls.clientAuth "required") (not $certificate) }}
{{- fail "with tls.clientAuth=required the canary needs a certificate of its own: set canary.clientCertificateSecret" }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  replicas: 1
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
      annotations: {{ default dict $canary.podAnnotations | toJson }}
    spec:
      {{- /* An account of the user may carry pull secrets. The chart's own may have rights on the archive. */}}
      {{- if not .Values.serviceAccount.create }}
      serviceAccountName: {{ include "weirlog.serviceAccount" . }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "weirlog.clientPlacement" . | trim | nindent 6 }}
      containers:
        - name: canary
          image: {{ include "weirlog.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command:
            - weirlog
            - canary
            - --bootstrap-server={{ include "weirlog.fullname" . }}:{{ .Values.listeners.client.port }}
            - --metrics-host=0.0.0.0
            - --metrics-port=7170
            {{- /* The pod may reach the first broker before the others have joined, and the default would be 1 then. */}}
            {{- if not (regexMatch "(^| )(-r|--replica)" (join " " $canary.extraArgs)) }}
            - --replication-factor={{ min 3 .Values.replicas }}
            {{- end }}
            {{- if $canary.existingSecret }}
            - --token-file=/etc/weirlog-auth/token
            {{- end }}
            {{- if $tls }}
            - --tls-ca=/etc/weirlog-ca/ca.crt
            {{- end }}
            {{- if $certificate }}
            - --tls-certificate=/etc/weirlog-tls/tls.crt
            - --tls-key=/etc/weirlog-tls/tls.key
            {{- end }}
            {{- range $canary.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: metrics, containerPort: 7170}
          readinessProbe:
            httpGet: {path: /metrics, port: metrics}
            timeoutSeconds: 5
          resources:
            {{- with $canary.resources }}
            {{- toYaml . | nindent 12 }}
            {{- else }}
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 512Mi}
            {{- end }}
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $canary.existingSecret }}
            - {name: token, mountPath: /etc/weirlog-auth, readOnly: true}
            {{- end }}
            {{- if $tls }}
            - {name: tls-ca, mountPath: /etc/weirlog-ca, readOnly: true}
            {{- end }}
            {{- if $certificate }}
            - {name: tls, mountPath: /etc/weirlog-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- with $canary.existingSecret }}
        - name: token
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- if $tls }}
        {{- $authorities := include "weirlog.authorities" . | fromJson }}
        # Only this key is mounted, because the same secret may hold the nodes' private key.
        - name: tls-ca
          {{ $authorities.kind }}:
            {{ ternary "secretName" "name" (eq $authorities.kind "secret") }}: {{ $authorities.name }}
            items: [{key: {{ quote $authorities.key }}, path: ca.crt}]
        {{- end }}
        {{- with $certificate }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  clusterIP: None
  {{- include "weirlog.ipFamilies" . | nindent 2 }}
  selector: {{ toJson $selector }}
  ports:
    - {name: metrics, port: 7170, targetPort: metrics}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  podSelector:
    matchLabels: {{ toJson $selector }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: metrics, protocol: TCP}
      {{- with .Values.networkPolicy.monitoring }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if $monitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ default .Release.Namespace $monitor.namespace }}
  labels: {{ merge dict (default dict $monitor.labels) (include "weirlog.labels" . | fromYaml) | toJson }}
spec:
  namespaceSelector:
    matchNames: [{{ .Release.Namespace }}]
  selector:
    matchLabels: {{ toJson $selector }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ $monitor.interval }}
      scrapeTimeout: {{ $monitor.scrapeTimeout }}
      relabelings:
        # The alerts take the targets of any job with "weirlog" in its name for nodes.
        - targetLabel: job
          replacement: canary
        - targetLabel: cluster
          replacement: {{ include "weirlog.clusterId" . | quote }}
{{- end }}
{{- end }}
