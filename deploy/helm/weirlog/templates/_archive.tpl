{{/* The archive's keys for brokers. They are not in the file, which controllers share. */}}
{{- define "weirlog.archiveEnv" -}}
- name: WEIRLOG_ARCHIVE_URL
  value: {{ .url | quote }}
{{- $file := ternary "" "/etc/weirlog-archive/credentials" (empty .existingSecret) }}
{{- if and $file .credentialsSource }}
{{- fail "archive.existingSecret and archive.credentialsSource exclude each other: set one" }}
{{- end }}
{{- if and .kmsKey (not (hasPrefix "aws:kms" (default "" .encryption))) }}
{{- fail "archive.kmsKey needs archive.encryption=aws:kms" }}
{{- end }}
{{- range $name, $value := dict "ENDPOINT" .endpoint "REGION" .region "CREDENTIALS_SOURCE" .credentialsSource "CREDENTIALS_FILE" $file "CHECKSUM" .checksum "ENCRYPTION" .encryption "KMS_KEY" .kmsKey "STORAGE_CLASS" .storageClass "PROXY" .proxy }}
{{- if $value }}
- name: WEIRLOG_ARCHIVE_S3_{{ $name }}
  value: {{ $value | quote }}
{{- end }}
{{- end }}
{{- end -}}
