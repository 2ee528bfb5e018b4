/**
 * @module The gRPC services that go-plugin's client requires of every plugin, in addition to the provider service. The
 * broker and stdio services are stubs, because OpenTofu does not depend on callbacks or streamed output.
 */
import type {
  MethodDefinition,
  Server,
  ServerDuplexStream,
  ServerWritableStream,
  sendUnaryData,
} from "@grpc/grpc-js";
import { status } from "@grpc/grpc-js";
import { createCodec } from "../../src/platform/grpc/protobuf.ts";
import {
  HealthCheckRequestSchema,
  HealthCheckResponseSchema,
  ServingStatus,
} from "./wire/health.generated.ts";

const empty = Buffer.alloc(0);

const healthRequest = createCodec(HealthCheckRequestSchema);
const healthResponse = createCodec(HealthCheckResponseSchema);
const serving = () => healthResponse.encode({ status: ServingStatus.SERVING });

/**
 * The service names that the gRPC health check accepts. An empty string refers to the whole server, and go-plugin
 * checks `plugin`.
 */
const healthyServices = new Set(["", "plugin"]);

const passThrough = (bytes: Buffer): Buffer => bytes;

/**
 * Defines a gRPC method whose messages are passed as raw bytes. The handler decodes them itself, so that it can respond
 * to invalid messages.
 *
 * @param streams whether the request and the response are streams instead of single messages
 */
export function defineRawMethod(
  service: string,
  name: string,
  streams: { readonly request?: boolean; readonly response?: boolean } = {},
): MethodDefinition<Buffer, Buffer> {
  return {
    path: `/${service}/${name}`,
    requestStream: streams.request ?? false,
    responseStream: streams.response ?? false,
    requestSerialize: passThrough,
    requestDeserialize: passThrough,
    responseSerialize: passThrough,
    responseDeserialize: passThrough,
  };
}

/** A handle for the go-plugin services of one connection. */
export interface GoPluginGrpcServices {
  /** Ends the long-lived gRPC streams so that the connection can close. */
  endStreams(): void;
}

/**
 * Registers go-plugin's controller, broker, stdio and health services on a server.
 *
 * @param finish called before the server responds to the shutdown request, after which the client waits only two seconds
 * @param shutdown called after the server has responded to the client's shutdown request
 */
export function addPluginServices(
  server: Server,
  finish: () => Promise<void>,
  shutdown: () => void,
): GoPluginGrpcServices {
  const openStreams = new Set<{ end(): void }>();
  const keepOpen = (
    stream: ServerDuplexStream<Buffer, Buffer> | ServerWritableStream<Buffer, Buffer>,
  ): void => {
    openStreams.add(stream);
    stream.on("cancelled", () => openStreams.delete(stream));
    stream.on("error", () => openStreams.delete(stream));
  };

  server.addService(
    { Shutdown: defineRawMethod("plugin.GRPCController", "Shutdown") },
    {
      Shutdown: async (_: unknown, reply: sendUnaryData<Buffer>) => {
        await finish();
        reply(null, empty);
        shutdown();
      },
    },
  );
  server.addService(
    { StartStream: defineRawMethod("plugin.GRPCBroker", "StartStream", { request: true, response: true }) },
    {
      StartStream: (stream: ServerDuplexStream<Buffer, Buffer>) => {
        keepOpen(stream);
        stream.resume();
        stream.on("end", () => stream.end());
      },
    },
  );
  server.addService(
    { StreamStdio: defineRawMethod("plugin.GRPCStdio", "StreamStdio", { response: true }) },
    { StreamStdio: keepOpen },
  );
  server.addService(
    {
      Check: defineRawMethod("grpc.health.v1.Health", "Check"),
      Watch: defineRawMethod("grpc.health.v1.Health", "Watch", { response: true }),
    },
    {
      Check: ({ request }: { request: Buffer }, reply: sendUnaryData<Buffer>) => {
        const { service } = healthRequest.decode(request);
        if (healthyServices.has(service)) reply(null, serving());
        else reply({ code: status.NOT_FOUND, details: `unknown service "${service}"` });
      },
      Watch: (stream: ServerWritableStream<Buffer, Buffer>) => {
        stream.write(serving());
        keepOpen(stream);
      },
    },
  );
  return {
    endStreams: () => {
      for (const stream of openStreams) stream.end();
    },
  };
}
