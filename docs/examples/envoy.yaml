# Envoy with endpoints from Muster, see docs/reference/xds.md#envoy. This example has not been tried with Envoy.
node: {id: edge-1, cluster: default}  # "cluster" is the namespace
dynamic_resources:
  ads_config:
    api_type: GRPC
    transport_api_version: V3
    grpc_services: [{envoy_grpc: {cluster_name: muster}}]
static_resources:
  clusters:
    - name: orders  # the service
      type: EDS
      eds_cluster_config: {eds_config: {ads: {}, resource_api_version: V3}}
    - name: muster
      type: STRICT_DNS
      typed_extension_protocol_options:
        envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
          "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
          explicit_http_config: {http2_protocol_options: {}}
      load_assignment:
        cluster_name: muster
        endpoints:
          - lb_endpoints:
              - endpoint: {address: {socket_address: {address: registry.example.org, port_value: 7440}}}
