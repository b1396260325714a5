# An example for Prometheus.
scrape_configs:
  # The nodes of one cluster. Each of them lists all members, so name two or three.
  - job_name: muster
    http_sd_configs:
      - url: http://10.0.0.1:7442/v1/prometheus/nodes
      - url: http://10.0.0.2:7442/v1/prometheus/nodes
    relabel_configs:
      # Alerts and the dashboard then show names of nodes in place of addresses.
      - {source_labels: [__meta_muster_node], target_label: instance}

  # The services and hosts of that cluster, as its nodes see them. Alerts and the dashboard need the same label "job" on both pages.
  # With honor_labels, a label "namespace" or "service" of the target does not replace that of a service.
  - job_name: muster-fleet
    metrics_path: /metrics/services
    honor_labels: true
    http_sd_configs:
      - url: http://10.0.0.1:7442/v1/prometheus/nodes
      - url: http://10.0.0.2:7442/v1/prometheus/nodes
    relabel_configs:
      - {source_labels: [__meta_muster_node], target_label: instance}
      - {target_label: job, replacement: muster}
      - {target_label: page, replacement: services}

  # The nodes of another cluster, which has TLS. 'muster tls add prometheus' issues the certificate, and in a restricted cluster
  # 'muster access certificate prometheus prometheus' and 'muster access grant prometheus reader' permit its use.
  - job_name: muster-tls
    scheme: https
    tls_config: &certificate
      ca_file: tls/ca.pem
      cert_file: tls/prometheus.pem
      key_file: tls/prometheus-key.pem
    http_sd_configs:
      - {url: 'https://10.0.1.1:7442/v1/prometheus/nodes', tls_config: *certificate}
      - {url: 'https://10.0.1.2:7442/v1/prometheus/nodes', tls_config: *certificate}
    relabel_configs:
      - {source_labels: [__meta_muster_node], target_label: instance}

  - job_name: muster-tls-fleet
    metrics_path: /metrics/services
    honor_labels: true
    scheme: https
    tls_config: *certificate
    http_sd_configs:
      - {url: 'https://10.0.1.1:7442/v1/prometheus/nodes', tls_config: *certificate}
      - {url: 'https://10.0.1.2:7442/v1/prometheus/nodes', tls_config: *certificate}
    relabel_configs:
      - {source_labels: [__meta_muster_node], target_label: instance}
      - {target_label: job, replacement: muster-tls}
      - {target_label: page, replacement: services}

  # Your services: instances with an endpoint named 'metrics'. For a cluster with TLS, write each entry as
  # {url: 'https://10.0.1.1:7442/v1/prometheus/services', tls_config: *certificate}.
  - job_name: services
    http_sd_configs:
      - url: http://10.0.0.1:7442/v1/prometheus/services
      - url: http://10.0.0.2:7442/v1/prometheus/services
    relabel_configs:
      - {source_labels: [__meta_muster_namespace], target_label: namespace}
      - {source_labels: [__meta_muster_service], target_label: service}

rule_files: [alerts.yml]

# Alertmanager sends the alerts by mail, to a chat or to a webhook.
alerting:
  alertmanagers:
    - static_configs: [{targets: ['127.0.0.1:9093']}]
