kind: service
argv: [/bin/sleep, "1000"]
environment: {}
folder: /
after: []
register:
  service: orders
  id: unit
  zone: ""
  version: ""
  weight: 100
  metadata: {}
  endpoints:
    http: {protocol: http, host: 127.0.0.1, port: 80}
ready: {tcp: "127.0.0.1:80", every: 500ms, timeout: 1s, failures: 2 of 3}
start: 90s
overlap: true
trial: 1s
drain: 2s
grace: 10s
keep-detached: false
restart: {backoff: 1s, most: 30s, budget: 5, window: 1m, recycle: false}
memory: {growth: 15, restarts: 3}
