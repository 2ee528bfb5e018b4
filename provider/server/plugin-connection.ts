/**
 * @module Serves the plugin protocol on one connection.
 */

import type { Socket } from "node:net";
import { Server, ServerCredentials, type ServerWritableStream, type sendUnaryData } from "@grpc/grpc-js";
import type { Provider } from "../../src/core/index.ts";
import { withInternalErrorLogging } from "./internal-error-logging.ts";
import type { LogWriter } from "./log.ts";
import { addPluginServices, defineRawMethod } from "./plugin-services.ts";
import * as ephemeralCalls from "./rpc/ephemeral-calls.ts";
import * as listCalls from "./rpc/list-calls.ts";
import * as providerCalls from "./rpc/provider-calls.ts";
import * as resourceCalls from "./rpc/resource-calls.ts";
import { type AnyRpcHandler, handleRpc, type RpcContext } from "./rpc/rpc.ts";
import { createUncaughtErrorHandler, type UncaughtErrorHandler } from "./uncaught-error-handler.ts";
import type { SchemaVariant } from "./wire/schemas.ts";

/** The options for serving the plugin protocol on one connection. */
export interface PluginConnectionOptions {
  /**
   * Creates the provider for this connection when the first RPC arrives. The provider is closed when the connection
   * ends.
   */
  readonly openProvider: () => Provider | Promise<Provider>;
  readonly log: LogWriter;
  /** Defaults to `documented`. */
  readonly schemaVariant?: SchemaVariant;
  readonly faults?: UncaughtErrorHandler;
  /**
   * Called when OpenTofu sends a shutdown request. OpenTofu does not send one if it connected through
   * `TF_REATTACH_PROVIDERS`.
   */
  readonly onShutdown?: () => void;
}

/**
 * An open connection from OpenTofu or Terraform. Each connection is served by a separate gRPC server and provider
 * instance.
 */
export interface PluginConnection {
  /** Cancels any RPCs in progress and closes the provider. It is safe to call this method more than once. */
  close(): Promise<void>;
}

/** How long to wait for pending responses to be sent before a connection is forcibly closed, in milliseconds. */
const closeTimeoutMs = 500;

/** Starts to serve the plugin protocol on a socket. The caller has already authenticated the client. */
export function openConnection(socket: Socket, options: PluginConnectionOptions): PluginConnection {
  const { log, faults = createUncaughtErrorHandler(), onShutdown = () => undefined } = options;
  let context: Promise<RpcContext> | undefined;
  const open = (): Promise<RpcContext> => {
    context ??= Promise.resolve(options.openProvider()).then((provider) => ({
      provider: withInternalErrorLogging(provider, log),
      log,
      schemaVariant: options.schemaVariant,
    }));
    return context;
  };
  // Disable gRPC's message size limits, because messages can include the contents of large files. This is safe because
  // the only client is OpenTofu or Terraform.
  const server = new Server({
    "grpc.max_receive_message_length": -1,
    "grpc.max_send_message_length": -1,
    // Channelz collects statistics about every call for a debugging service that the provider does not offer.
    "grpc.enable_channelz": 0,
  });
  addProviderService(server, (call, request) => handleRpc(call, request, open, { log, faults }));
  let confirming: Promise<void> | undefined;
  // An engine that is killed sends no shutdown request.
  const confirmApply = async (): Promise<void> => {
    confirming = context?.then(({ provider }) => provider.confirmApply?.()).catch(() => undefined);
    await confirming;
  };
  const services = addPluginServices(server, confirmApply, onShutdown);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  injector.injectConnection(socket);

  let closing: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    services.endStreams();
    const provider = (await context?.catch(() => undefined))?.provider;
    provider?.stop();
    await shutDown(server, socket);
    socket.destroy();
    await confirming;
    await provider?.close();
  };
  return {
    close: () => {
      closing ??= close();
      return closing;
    },
  };
}

/**
 * Registers the provider's RPCs with the gRPC server. Calls to any other method return the Unimplemented status, which
 * OpenTofu treats as an unsupported feature.
 */
function addProviderService(
  server: Server,
  respond: (call: AnyRpcHandler, request: Buffer) => Promise<readonly Buffer[]>,
): void {
  const calls: readonly AnyRpcHandler[] = [
    ...Object.values(providerCalls),
    ...Object.values(resourceCalls),
    ...Object.values(ephemeralCalls),
    ...Object.values(listCalls),
  ];
  for (const call of calls) {
    const replyOnce = async ({ request }: { request: Buffer }, reply: sendUnaryData<Buffer>) => {
      const [response] = await respond(call, request);
      reply(null, response);
    };
    const replyWithStream = async (stream: ServerWritableStream<Buffer, Buffer>) => {
      for (const message of await respond(call, stream.request)) stream.write(message);
      stream.end();
    };
    server.addService(
      { [call.name]: defineRawMethod("tfplugin6.Provider", call.name, { response: call.streamsResponse }) },
      { [call.name]: call.streamsResponse ? replyWithStream : replyOnce },
    );
  }
}

/**
 * Ends the session once it has sent its pending responses. The callback of `tryShutdown` does not wait for that on Node.js 24,
 * which closes the sessions itself.
 */
function shutDown(server: Server, socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      server.forceShutdown();
      resolve();
    }, closeTimeoutMs);
    const onClose = (): void => {
      clearTimeout(timer);
      resolve();
    };
    server.tryShutdown(() => (socket.destroyed ? onClose() : socket.once("close", onClose)));
  });
}
