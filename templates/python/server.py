"""Serves the kind over gRPC. Conn3x starts this program in a private directory and stops it when the run ends."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

from kind import Kind
from resource_pb2_grpc import add_ResourceServicer_to_server

VERSION = "0.1.0"


def main():
    if "CONN3X_PLUGIN_PROTOCOLS" not in os.environ:
        sys.exit("This program is a Conn3x plug-in and is not meant to be run directly.")
    server = grpc.server(ThreadPoolExecutor(1), options=[("grpc.max_receive_message_length", -1)])
    add_ResourceServicer_to_server(Kind(), server)
    server.add_insecure_port("unix:plugin.sock")
    server.start()
    # This handshake line must be the only output on stdout.
    print(f"conn3x|1|{VERSION}|unix|plugin.sock", flush=True)
    server.wait_for_termination()
