{{/* SPDX-License-Identifier: Apache-2.0
What the parts share. Most take a list: the root, and the part: node, edge or ctl. */}}

{{- define "holdfast.selector" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "holdfast.metadata" -}}
{{- $root := first . -}}
name: {{ $root.Release.Name }}-{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "holdfast.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end }}

{{/* The head of a pod. A changed configuration changes its checksum, so the pods are replaced. */}}
{{- define "holdfast.pod" -}}
{{- $root := first . -}}
{{- $values := get $root.Values (last .) -}}
metadata:
  labels:
    {{- merge (include "holdfast.selector" . | fromYaml) ($values.podLabels | default dict) | toYaml | nindent 4 }}
  annotations:
    checksum/config: {{ include (printf "holdfast.%s.files" (last .)) $root | sha256sum | quote }}
    {{- with $values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    {{- if hasKey $root.Values "podSecurityContext" }}
    {{- toYaml $root.Values.podSecurityContext | nindent 4 }}
    {{- else }}
    {{- /* `helm upgrade --reuse-values` from 0.21.0 or earlier lacks the defaults of values.yaml. */}}
    runAsNonRoot: true
    runAsUser: 7400
    runAsGroup: 7400
    fsGroup: 7400
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
    {{- end }}
  {{- with $root.Values.image.pullSecrets }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  {{- range $key, $value := pick $values "nodeSelector" "tolerations" "priorityClassName" }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
{{- end }}

{{- define "holdfast.container" -}}
{{- $root := first . -}}
{{- $values := get $root.Values (last .) -}}
image: "{{ $root.Values.image.repository }}:{{ $root.Values.image.tag | default $root.Chart.AppVersion }}"
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
command: [holdfast-container]
terminationMessagePolicy: FallbackToLogsOnError
resources: {{ toJson $values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "holdfast.mounts" -}}
- {name: conf, mountPath: /etc/holdfast/conf, readOnly: true}
- {name: secret, mountPath: /etc/holdfast/secret, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end }}

{{/* Takes the root, the part, and the end of its Secret's name. 288 is the mode 0440. */}}
{{- define "holdfast.volumes" -}}
{{- $release := (first .).Release.Name -}}
- name: conf
  configMap: {name: {{ $release }}-{{ index . 1 }}}
- name: secret
  secret: {secretName: {{ $release }}-{{ last . }}, defaultMode: 288}
- name: tmp
  emptyDir: {}
{{- end }}

{{/* A term of anti-affinity: not on a machine that has a pod of this part. */}}
{{- define "holdfast.apart" -}}
topologyKey: kubernetes.io/hostname
labelSelector:
  matchLabels:
    {{- include "holdfast.selector" . | nindent 4 }}
{{- end }}

{{/* Takes the root, "required" or "preferred", and the part. The operator's podAntiAffinity wins. */}}
{{- define "holdfast.affinity" -}}
{{- $given := (get (first .).Values (last .)).affinity | default dict -}}
affinity:
  {{- with $given }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- if not (hasKey $given "podAntiAffinity") }}
  podAntiAffinity:
    {{- if eq (index . 1) "required" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - {{ include "holdfast.apart" . | indent 8 | trim }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          {{- include "holdfast.apart" . | nindent 10 }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "holdfast.spread" -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "holdfast.selector" . | nindent 8 }}
{{- end }}

{{/* A value for a configuration file. Helm would print 8388608 as 8.388608e+06. */}}
{{- define "holdfast.text" -}}
{{ kindIs "string" . | ternary . (toJson .) }}
{{- end }}

{{/* Running calls get 15 minutes. The value 0 also means this default. */}}
{{- define "holdfast.drainSeconds" -}}
{{- .Values.edge.drainSeconds | default 900 | int -}}
{{- end -}}
