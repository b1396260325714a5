owner: databases
instances:
  - service: billing-db
    id: pg-1
    endpoints:
      sql: {host: 10.1.0.5, port: 5432, protocol: tcp}
      api: {host: 10.1.0.5, port: 8008, protocol: http}
    check: {http: api, path: /primary, every: 5s}
    namespace: default
    zone: eu-1
    version: "16.10"
    weight: 50
    metadata: {role: primary}
