{{/* SPDX-License-Identifier: Apache-2.0
The configuration files of each part. They are mounted beside the folder `secret`. */}}

{{- define "holdfast.node.files" -}}
{{- range $id := untilStep 1 (add1 .Values.node.count | int) 1 -}}
{{ $.Release.Name }}-node-{{ $id }}.conf: |
  [node]
  id = {{ $id }}
  cluster = ../secret/cluster.conf
  data = /var/lib/holdfast/node
  peer_listen = {{ $.Values.listenAddress }}:7400
  client_listen = {{ $.Values.listenAddress }}:7401
  metrics = {{ $.Values.listenAddress }}:9464

  [tls]
  peer_ca = ../secret/peer-ca.crt
  peer_cert = ../secret/node-{{ $id }}.pem
  client_ca = ../secret/client-ca.crt
  client_cert = ../secret/node-{{ $id }}-client.pem
  revoked = ../secret/revoked.txt
  {{- $.Values.node.config | nindent 2 }}
{{ end -}}
probe.conf: |
  [ledger]
  cluster = ../secret/cluster.conf
  ca = ../secret/client-ca.crt
  cert = ../secret/probe.pem
{{- end }}

{{- define "holdfast.outbound" -}}
[outbound]
{{- range $key, $value := . }}
{{ $key }} = {{ include "holdfast.text" $value }}
{{- end }}
{{- end }}

{{- define "holdfast.edge.files" -}}
{{- $edge := .Values.edge -}}
{{- $url := .Values.dashboard.url -}}
{{- if and $url (not (or $edge.tlsSecret $edge.trustedProxies)) -}}
{{- fail "dashboard.url needs edge.tlsSecret, or edge.trustedProxies for a proxy that ends TLS" -}}
{{- end -}}
{{- if and (contains "../outbound/" (toJson .Values.outbound)) (not .Values.outboundSecret) -}}
{{- fail "outbound: a file in ../outbound needs outboundSecret" -}}
{{- end -}}
edge.conf: |
  [edge]
  listen = {{ .Values.listenAddress }}:7406
  metrics = {{ .Values.listenAddress }}:9464
  workers = {{ $edge.workers }}
  state_dir = /run/holdfast/journal
  drain_timeout_ms = {{ mul (include "holdfast.drainSeconds" .) 1000 }}
  {{- if not (hasKey ($edge.settings | default dict) "drain_delay_ms") }}
  drain_delay_ms = 5000
  {{- end }}
  {{- if $edge.sharedProviders }}
  providers_key = ../secret/providers.key
  {{- end }}
  {{- with $edge.trustedProxies }}
  trusted_proxies = {{ join ", " . }}
  {{- end }}
  {{- range $key, $value := $edge.settings }}
  {{ $key }} = {{ include "holdfast.text" $value }}
  {{- end }}
  {{- with .Values.outbound }}
  {{ include "holdfast.outbound" . | nindent 2 }}
  {{- end }}
  {{- if $edge.tlsSecret }}

  [tls]
  cert = ../tls/tls.crt
  key = ../tls/tls.key
  {{- end }}

  [ledger]
  cluster = ../secret/cluster.conf
  ca = ../secret/client-ca.crt
  cert = ../secret/edge-1.pem
  revoked = ../secret/revoked.txt

  [web]
  listen = {{ if $url }}{{ .Values.listenAddress }}{{ else }}127.0.0.1{{ end }}:7480
  url = {{ $url | default "http://127.0.0.1:7480" }}
  {{- with .Values.dashboard.apiUrl }}
  api_url = {{ . }}
  {{- end }}
  vault = ../secret/vault.key
  {{- if and $url $edge.tlsSecret }}
  cert = ../tls/tls.crt
  key = ../tls/tls.key
  {{- end }}

  [courier]
  token_file = ../secret/courier.token
  vault = ../secret/vault.key
  {{- range $key, $value := $edge.courier }}
  {{ $key }} = {{ include "holdfast.text" $value }}
  {{- end }}

  [batches]
  token_file = /run/holdfast/batches.token

  [people]
  token_file = ../secret/courier.token
  {{- range $key, $value := $edge.people }}
  {{ $key }} = {{ include "holdfast.text" $value }}
  {{- end }}
  {{ $edge.config | nindent 2 }}
{{- end }}

{{- define "holdfast.ctl.files" -}}
ctl.conf: |
  [ledger]
  cluster = ../secret/cluster.conf
  ca = ../secret/client-ca.crt
  cert = ../secret/ctl.pem

  [operator]
  token_file = ../secret/operator.token
  vault = ../secret/vault.key

  [web]
  url = {{ .Values.dashboard.url | default "http://127.0.0.1:7480" }}
{{- with .Values.outbound }}
edge.conf: |
  ; holdfastctl reads this section for its downloads.
  {{- include "holdfast.outbound" . | nindent 2 }}
{{- end }}
{{- end }}
