apiVersion: v2
name: muster
description: A replicated service registry with locks, unique numbers and an event log
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.25.0-0"
home: https://muster.dev
keywords: [service-discovery, registry, locks, raft]
annotations:
  licenses: Apache-2.0
