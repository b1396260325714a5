kind: service
argv: [/bin/sleep, "1000"]
environment: {PORT: "${port.http}", LITERAL: "$${HOME}"}
folder: FOLDER
after: [proxy]
register:
  namespace: shop
  service: orders
  id: orders-1
  zone: eu-1a
  version: 1.4.2
  weight: 50
  metadata: {team: checkout}
  endpoints:
    http: {protocol: https, host: 127.0.0.1, port: auto}
    admin: {host: "${address}", port: 8443}
ready: {http: "http://127.0.0.1:${port.http}/ready", headers: {Host: shop.example.com}, every: 200ms, timeout: 2s, failures: 1 of 2}
alive: {grpc: "127.0.0.1:${port.admin}/shop.Orders"}
start: 30s
drain: 5s
grace: 3s
restart: {backoff: 2s, most: 1m, budget: 3, window: 2m, recycle: true}
memory: {growth: 20, cap: 1GiB, restarts: 2, early: false, limit: 2GiB}
