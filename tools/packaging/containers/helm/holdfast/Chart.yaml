# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: holdfast
description: A hard ceiling on LLM spend. Edge proxies hold money on a Raft ledger before a call leaves.
type: application
version: 0.25.0
appVersion: 0.25.0
kubeVersion: ">=1.27.0-0" # a StatefulSet that counts from 1
annotations:
  licenses: Apache-2.0
