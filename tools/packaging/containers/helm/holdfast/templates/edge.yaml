{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $part := list . "edge" -}}
{{- $edge := .Values.edge -}}
{{- $scheme := empty $edge.tlsSecret | ternary "HTTP" "HTTPS" -}}
{{- $secrets := dict "providers" $edge.providerSecret "tls" $edge.tlsSecret "outbound" .Values.outboundSecret -}}
{{- $account := $edge.serviceAccount | default dict -}}
{{- $accountName := $account.name | default (empty $account.create | ternary "" (print .Release.Name "-edge")) -}}
{{- if $account.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- merge (dict "name" $accountName "annotations" $account.annotations) (include "holdfast.metadata" $part | fromYaml) | toYaml | nindent 2 }}
---
{{ else if $account.annotations -}}
{{- fail "edge.serviceAccount: annotations need create: true" -}}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
  {{- with $edge.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ $edge.service.type }}
  selector:
    {{- include "holdfast.selector" $part | nindent 4 }}
  ports:
    - {name: api, port: {{ $edge.service.port }}, targetPort: api}
---
# The metrics have no password, so they are not in the Service above, which may be a LoadBalancer.
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (list . "edge-metrics") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "holdfast.selector" $part | nindent 4 }}
  ports:
    - {name: metrics, port: 9464, targetPort: metrics}
{{- if .Values.dashboard.url }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (list . "dashboard") | nindent 2 }}
spec:
  selector:
    {{- include "holdfast.selector" $part | nindent 4 }}
  ports:
    - {name: dashboard, port: 7480, targetPort: dashboard}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
spec:
  {{- if not $edge.autoscaling.enabled }}
  replicas: {{ $edge.replicas }}
  {{- end }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 25%}
  selector:
    matchLabels:
      {{- include "holdfast.selector" $part | nindent 6 }}
  template:
    {{- include "holdfast.pod" $part | nindent 4 }}
      {{- with $accountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- $delayMs := .Values.edge.settings | default dict | dig "drain_delay_ms" 0 | int | max 5000 }}
      # The wait of preStop, drain_delay_ms, the running calls, and 25 s for the settlements.
      terminationGracePeriodSeconds: {{ add 5 (div (add $delayMs 999) 1000) (include "holdfast.drainSeconds" .) 25 }}
      {{- include "holdfast.spread" $part | nindent 6 }}
      {{- include "holdfast.affinity" (list . "preferred" "edge") | nindent 6 }}
      containers:
        - name: edge
          args: [edge]
          {{- include "holdfast.container" $part | nindent 10 }}
          env:
            - {name: HOLDFAST_BATCHES_TOKEN_FILE, value: /run/holdfast/batches.token}
            {{- range $edge.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: api, containerPort: 7406}
            - {name: dashboard, containerPort: 7480}
            - {name: metrics, containerPort: 9464}
          lifecycle:
            preStop: # new calls still come until the Service has dropped this pod
              exec: {command: [sleep, "5"]}
          startupProbe:
            httpGet: {path: /healthz, port: api, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: api, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: api, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            {{- include "holdfast.mounts" . | nindent 12 }}
            - {name: journal, mountPath: /run/holdfast}
            {{- range $name, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $name }}, mountPath: /etc/holdfast/{{ $name }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- range $edge.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- include "holdfast.volumes" (list . "edge" "edges") | nindent 8 }}
        - name: journal # it outlives a container that dies, and the next one settles its calls
          emptyDir: {medium: Memory}
        {{- range $name, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $name }}
          secret: {secretName: {{ $secret | quote }}, defaultMode: 288}
        {{- end }}
        {{- end }}
        {{- range $edge.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "holdfast.selector" $part | nindent 6 }}
{{- with $edge.autoscaling }}
{{- if .enabled }}
{{- if gt (int .minReplicas) (int .maxReplicas) }}
{{- fail "edge.autoscaling: minReplicas is above maxReplicas" }}
{{- end }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $.Release.Name }}-edge}
  minReplicas: {{ .minReplicas }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ .cpuPercent }}}
{{- end }}
{{- end }}
