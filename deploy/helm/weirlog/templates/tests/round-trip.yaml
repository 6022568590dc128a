# A pod, not a Job: of Jobs `helm test --logs` shows nothing.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "weirlog.fullname" . }}-test
  labels:
    {{- include "weirlog.clientPodLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    {{- with include "weirlog.clientAnnotations" . | fromYaml }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  activeDeadlineSeconds: 300
  {{- include "weirlog.clientPod" (dict
        "root" .
        "name" "round-trip"
        "command" (list "sh" "-c" (.Files.Get "files/test.sh"))
        "env" (dict "TOPIC" .Values.tests.topic "RECORDS" .Values.tests.records)) | nindent 2 }}
