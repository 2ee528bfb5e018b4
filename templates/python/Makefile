# Requires grpcio and protobuf at run time, and grpcio-tools to build. Install them with pip, or install the Debian
# packages python3-grpcio and python3-grpc-tools.
PROGRAM = conn3x-resource-KIND_NAME
PYTHON ?= python3

# Build a single file, so that the checksum in the lock file covers all of the plug-in's code.
$(PROGRAM): kind.py server.py resource_pb2.py
	rm -rf build && mkdir build && cp kind.py server.py resource_pb2*.py build
	$(PYTHON) -m zipapp build --main server:main --python "/usr/bin/env $(PYTHON)" --output $@
	chmod +x $@

resource_pb2.py: resource.proto
	$(PYTHON) -m grpc_tools.protoc -I. --python_out=. --grpc_python_out=. resource.proto

test: resource_pb2.py
	$(PYTHON) -m unittest

conformance: $(PROGRAM)
	conn3x plugin test ./$(PROGRAM)

.PHONY: test conformance
