# SPDX-License-Identifier: Apache-2.0
"""Uses the client that openapi-generator has made. Arguments: URL, token, and the file with the authority of the cluster."""

import sys

import muster_client as muster

url, token, authority = sys.argv[1:]
configuration = muster.Configuration(host=url, access_token=token, ssl_ca_cert=authority)
api = muster.DefaultApi(muster.ApiClient(configuration))


def register(instance, lease):
    endpoint = muster.Endpoint(name="http", protocol="http", host="10.0.0.1", port=8080)
    request = muster.PutServicesServiceIdRequest(lease=lease, endpoints=[endpoint], metadata={"team": "orders"})
    return api.put_services_service_id(service="python", id=instance, put_services_service_id_request=request)


lease = api.post_leases(post_leases_request=muster.PostLeasesRequest(ttl_millis=30_000)).lease
assert register("a", lease).incarnation > 0
assert api.post_leases_leases_keep_alive(leases=[lease]).unknown == []

found = api.get_services_service_with_http_info(service="python")
assert [instance.endpoints[0].host for instance in found.data.instances] == ["10.0.0.1"]
register("b", lease)
changed = api.get_services_service(service="python", index=found.headers["x-muster-index"], wait="30s")
assert [instance.id for instance in changed.instances] == ["a", "b"]

api.put_keyspaces_name(keyspace="python")
request = muster.PostKeyspacesKeyspaceNextRequest(size=3)
numbers = api.post_keyspaces_keyspace_next(keyspace="python", post_keyspaces_keyspace_next_request=request)
assert int(numbers.last) - int(numbers.first) == 2

events = api.get_events(service="python").events
assert [event.type for event in events] == ["instance-registered"] * 2

api.delete_leases_lease(lease=lease)
assert api.get_services_service(service="python").instances == []
