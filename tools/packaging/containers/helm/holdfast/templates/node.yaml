{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $part := list . "node" -}}
{{- define "holdfast.node.container" -}}
{{ include "holdfast.container" (list . "node") }}
env:
  - name: POD
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  - {name: HOLDFAST_NODE_CONF, value: /etc/holdfast/conf/$(POD).conf}
  - {name: HOLDFAST_CTL_CONF, value: /etc/holdfast/conf/probe.conf}
  - name: HOLDFAST_NEW_UNTIL
    valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-new-ledger, key: until, optional: true}}
  - {name: HOLDFAST_DAILY_BACKUP, value: {{ get .Values.node "dailyBackup" | toString | quote }}}
  {{- if .Values.node.backupClaim }}
  - {name: HOLDFAST_BACKUP_FOLDER, value: /mnt/backups}
  {{- end }}
volumeMounts:
  {{- include "holdfast.mounts" . | nindent 2 }}
  - {name: data, mountPath: /var/lib/holdfast}
  {{- if .Values.node.backupClaim }}
  - {name: backups, mountPath: /mnt/backups}
  {{- end }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node gets ready only after it has found the others
  selector:
    {{- include "holdfast.selector" $part | nindent 4 }}
  ports:
    - {name: peer, port: 7400}
    - {name: client, port: 7401}
    - {name: metrics, port: 9464}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}-node
  replicas: {{ .Values.node.count }}
  ordinals: {start: 1} # the pod's number is the node's id
  podManagementPolicy: Parallel # no node gets ready alone
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "holdfast.selector" $part | nindent 6 }}
  template:
    {{- include "holdfast.pod" $part | nindent 4 }}
      terminationGracePeriodSeconds: 30
      {{- include "holdfast.spread" $part | nindent 6 }}
      {{- include "holdfast.affinity" (list . .Values.node.antiAffinity "node") | nindent 6 }}
      initContainers:
        # Fills an empty volume. It has no probe, so seeding may take as long as it needs.
        - name: prepare
          args: [prepare]
          {{- include "holdfast.node.container" . | nindent 10 }}
      containers:
        - name: node
          args: [node]
          {{- include "holdfast.node.container" . | nindent 10 }}
          ports:
            - {name: peer, containerPort: 7400}
            - {name: client, containerPort: 7401}
            - {name: metrics, containerPort: 9464}
          # Only readiness depends on the other nodes. A lost majority restarts nobody.
          startupProbe:
            httpGet: {path: /metrics, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /metrics, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec: {command: [holdfast-container, ready]}
            periodSeconds: 5
            timeoutSeconds: 10
      volumes:
        {{- include "holdfast.volumes" (list . "node" "nodes") | nindent 8 }}
        {{- with .Values.node.backupClaim }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ . | quote }}}}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.node.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.node.storage.size | quote }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "holdfast.metadata" $part | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "holdfast.selector" $part | nindent 6 }}
