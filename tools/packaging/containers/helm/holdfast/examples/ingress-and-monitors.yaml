# SPDX-License-Identifier: Apache-2.0
# Values for an Ingress of ingress-nginx, and for the monitors of the Prometheus Operator.
# ingress-nginx was retired in March 2026. For another controller, change the class and annotations.
# Copy this file, change the host names and the range, and give the copy to Helm with -f.
# The Ingress needs the Secret RELEASE-ingress-tls, with a certificate for both host names.
edge:
  trustedProxies: [10.244.0.0/16] # the addresses of the Ingress controller's pods
dashboard:
  url: https://holdfast.example.com
  apiUrl: https://llm.example.com

extraObjects:
  - |
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: {{ .Release.Name }}
      namespace: {{ .Release.Namespace | quote }}
      annotations:
        # A non-streaming call can be silent for 69 minutes. The edges limit the size of a body.
        nginx.ingress.kubernetes.io/proxy-read-timeout: "4200"
        nginx.ingress.kubernetes.io/proxy-body-size: "0"
        nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
        nginx.ingress.kubernetes.io/proxy-buffering: "off"
    spec:
      ingressClassName: nginx
      tls:
        - hosts: [llm.example.com, holdfast.example.com]
          secretName: {{ .Release.Name }}-ingress-tls
      rules:
        - host: llm.example.com
          http:
            paths:
              - path: /
                pathType: Prefix
                backend:
                  service: {name: {{ .Release.Name }}-edge, port: {name: api}}
        - host: holdfast.example.com
          http:
            paths:
              - path: /
                pathType: Prefix
                backend:
                  service: {name: {{ .Release.Name }}-dashboard, port: {name: dashboard}}

  # The alert rules expect these two job names. Add the labels by which your Prometheus selects monitors.
  - |
    {{- range $component, $job := dict "edge-metrics" "holdfast-edge" "node" "holdfast-ledger" }}
    ---
    apiVersion: monitoring.coreos.com/v1
    kind: ServiceMonitor
    metadata:
      name: {{ $.Release.Name }}-{{ $component }}
      namespace: {{ $.Release.Namespace | quote }}
    spec:
      selector:
        matchLabels:
          app.kubernetes.io/instance: {{ $.Release.Name }}
          app.kubernetes.io/component: {{ $component }}
      endpoints:
        - port: metrics
          interval: 15s # Grafana's data source assumes this by default.
          relabelings:
            - {action: replace, targetLabel: job, replacement: {{ $job }}}
    {{- end }}
