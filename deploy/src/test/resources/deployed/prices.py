# SPDX-License-Identifier: Apache-2.0
"""A gRPC server that answers with the content of its file "version", and its secret."""

import os
import pathlib
import signal
from concurrent import futures

import grpc

answer = pathlib.Path("version").read_bytes() + b" " + os.environ["API_KEY"].encode()
method = grpc.unary_unary_rpc_method_handler(lambda request, context: answer)
server = grpc.server(futures.ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("Prices", {"Get": method})])
server.add_insecure_port("0.0.0.0:" + os.environ["PORT"])
signal.signal(signal.SIGTERM, lambda number, frame: server.stop(5))
server.start()
print("serving with the key", os.environ["API_KEY"], flush=True)
server.wait_for_termination()
