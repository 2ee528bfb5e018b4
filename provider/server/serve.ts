/**
 * @module Serves the plugin protocol to OpenTofu or Terraform on a Unix socket.
 *
 * Each connection gets a separate provider instance. With `TF_REATTACH_PROVIDERS`, OpenTofu opens one connection per
 * provider alias, and the aliases must not share their configuration.
 */

import { X509Certificate } from "node:crypto";
import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import type { ProviderSchema } from "../../src/core/index.ts";
import { systemErrorText } from "../../src/diagnostics/system-error.ts";
import type { Certificate } from "../../src/platform/grpc/certificate.ts";
import type { PluginConnection, PluginConnectionOptions } from "./plugin-connection.ts";

export interface ProviderServerOptions extends PluginConnectionOptions {
  /** The path of the socket. Its directory must be inaccessible to other users. */
  readonly socketPath: string;
  /** The certificates for mutual TLS. Without them, the server accepts any client that can open the socket. */
  readonly tls?: { readonly certificate: Certificate; readonly clientCertificatePem: string };
}

/** A running server for the plugin protocol. */
export interface ProviderServer {
  /**
   * Loads gRPC and encodes the schemas, which the engine's first request would otherwise wait for. Call it while the
   * engine is starting.
   */
  prepare(schema: ProviderSchema): Promise<void>;
  /** Stops listening, cancels the calls in progress, and closes all connections and their providers. */
  close(): Promise<void>;
}

/**
 * Starts a server for the plugin protocol and resolves once it is listening.
 *
 * @throws Error if the socket cannot be created or the TLS certificates are invalid
 */
export async function serve(options: ProviderServerOptions): Promise<ProviderServer> {
  const { tls, log } = options;
  const connections = new Set<Promise<PluginConnection>>();
  const accept = (socket: Socket): void => {
    socket.on("error", (error) => log("debug", "connection failed", { error: systemErrorText(error) }));
    // Load the gRPC and protobuf libraries lazily so that they do not delay the startup handshake with OpenTofu.
    const connection = import("./plugin-connection.ts").then(({ openConnection }) =>
      openConnection(socket, options),
    );
    connections.add(connection);
    socket.on("close", () => {
      connections.delete(connection);
      void closeConnection(connection);
    });
  };
  const listener = tls === undefined ? createServer(accept) : createMutualTlsServer(tls, accept);
  // Track all sockets so that they can be destroyed on shutdown. A socket that is stuck in the TLS handshake would
  // otherwise keep the listener from closing.
  const sockets = new Set<Socket>();
  listener.on("connection", (socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
  });
  await new Promise<void>((resolve, reject) => {
    listener.once("error", reject);
    listener.listen(options.socketPath, resolve);
  });
  return {
    async prepare({ resources, dataSources }) {
      const [{ toWireSchema }] = await Promise.all([
        import("./wire/schemas.ts"),
        import("./plugin-connection.ts"),
      ]);
      for (const schema of [...resources.values(), ...dataSources.values()])
        toWireSchema(schema, options.schemaVariant);
    },
    close: async () => {
      const closed = new Promise((resolve) => listener.close(resolve));
      await Promise.all([...connections].map(closeConnection));
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

const closeConnection = async (connection: Promise<PluginConnection>): Promise<void> =>
  (await connection).close();

/**
 * Creates a TLS server that accepts a client only if it presents the certificate that OpenTofu passed at startup.
 *
 * The certificate is compared byte for byte instead of being configured as a CA. Configuring any CA makes Node.js parse
 * all of its built-in root certificates, which adds over 20 ms to every provider start.
 */
function createMutualTlsServer(
  { certificate, clientCertificatePem }: NonNullable<ProviderServerOptions["tls"]>,
  accept: (socket: Socket) => void,
): Server {
  const expected = new X509Certificate(clientCertificatePem).raw;
  const settings = {
    cert: certificate.certificatePem,
    key: certificate.privateKeyPem,
    // If `ca` were omitted, Node.js would load its built-in root certificates.
    ca: [],
    requestCert: true,
    rejectUnauthorized: false,
    ALPNProtocols: ["h2"],
  };
  return createTlsServer(settings, (socket) => {
    if (socket.getPeerX509Certificate()?.raw.equals(expected)) accept(socket);
    else socket.destroy();
  });
}
