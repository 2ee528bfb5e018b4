# Requires Go and protoc. On Debian, protoc is in the protobuf-compiler package.
PROGRAM = conn3x-resource-KIND_NAME
OPTIONS = module=kind,Mresource.proto=kind/pb
export CGO_ENABLED = 0

$(PROGRAM): go.mod *.go pb/resource.pb.go
	go build -buildvcs=false -ldflags "-s -w" -o $@ .

pb/resource.pb.go: resource.proto
	protoc --plugin=protoc-gen-go="$$(go tool -n protoc-gen-go)" --go_out=$(OPTIONS):. \
		--plugin=protoc-gen-go-grpc="$$(go tool -n protoc-gen-go-grpc)" --go-grpc_out=$(OPTIONS):. resource.proto

test: pb/resource.pb.go
	go test .

conformance: $(PROGRAM)
	conn3x plugin test ./$(PROGRAM)

.PHONY: test conformance
