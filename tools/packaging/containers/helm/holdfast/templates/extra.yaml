{{- /* SPDX-License-Identifier: Apache-2.0
Only a string is a template, because an ExternalSecret or an alert rule has braces of its own. */ -}}
{{- range .Values.extraObjects }}
---
{{- if kindIs "string" . }}
{{ tpl . $ }}
{{- else }}
{{ toYaml . }}
{{- end }}
{{- end }}
