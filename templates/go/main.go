// This program serves the kind over gRPC. Conn3x starts it in a private directory and stops it when the run ends.
package main

import (
	"fmt"
	"log"
	"math"
	"net"
	"os"

	"google.golang.org/grpc"

	"kind/pb"
)

const version = "0.1.0"

func main() {
	if os.Getenv("CONN3X_PLUGIN_PROTOCOLS") == "" {
		log.Fatal("This program is a Conn3x plug-in and is not meant to be run directly.")
	}
	listener, err := net.Listen("unix", "plugin.sock")
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer(grpc.MaxRecvMsgSize(math.MaxInt32))
	pb.RegisterResourceServer(server, kind{})
	// This handshake line must be the only output on stdout.
	fmt.Printf("conn3x|1|%s|unix|plugin.sock\n", version)
	log.Fatal(server.Serve(listener))
}
