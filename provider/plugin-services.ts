/**
 * @module The services that go-plugin's client expects of every plugin, beside the provider itself. What they could be
 * used for is not used by OpenTofu: callbacks through the broker, and output copied over a stream.
 */
import type {
  MethodDefinition,
  Server,
  ServerDuplexStream,
  ServerWritableStream,
  sendUnaryData,
} from "@grpc/grpc-js";
import { status } from "@grpc/grpc-js";
import { createCodec } from "../src/platform/grpc/protobuf.ts";
import {
  HealthCheckRequestSchema,
  HealthCheckResponseSchema,
  ServingStatus,
} from "./wire/health.generated.ts";

const empty = Buffer.alloc(0);

const healthRequest = createCodec(HealthCheckRequestSchema);
const healthResponse = createCodec(HealthCheckResponseSchema);
const serving = () => healthResponse.encode({ status: ServingStatus.SERVING });

/** Names that the client may ask the health of: the whole server, and the name that go-plugin uses. */
const healthyServices = new Set(["", "plugin"]);

const passThrough = (bytes: Buffer): Buffer => bytes;

/**
 * Defines a gRPC method whose messages stay bytes. Its handler decodes them, so that it can respond to invalid ones.
 *
 * @param streams The sides that send any number of messages instead of one.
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

export interface PluginServices {
  /** Ends the streams that are held open, so that the connection can close. */
  endStreams(): void;
}

/** @param shutdown called after the client asked for it and was answered */
export function addPluginServices(server: Server, shutdown: () => void): PluginServices {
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
      Shutdown: (_: unknown, reply: sendUnaryData<Buffer>) => {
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
