/**
 * @module Serves the plugin protocol on a unix socket, to OpenTofu that started this process as well as to one that
 * has the address to attach to.
 *
 * Every connection gets a provider of its own: an attached OpenTofu opens one for each provider configuration (alias),
 * and what one is configured with must never reach the resources of another.
 */

import { X509Certificate } from "node:crypto";
import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { systemErrorText } from "../src/diagnostics/system-error.ts";
import type { Certificate } from "../src/platform/grpc/certificate.ts";
import type { Connection, ConnectionOptions } from "./connection.ts";

export interface ServeOptions extends ConnectionOptions {
  /** In a directory that nobody else may enter. */
  readonly socketPath: string;
  /** Both sides prove who they are. Without it whoever can open the socket is served. */
  readonly tls?: { readonly certificate: Certificate; readonly clientCertificatePem: string };
}

export interface ProviderServer {
  /** Ends what is in flight, then all connections and their providers, and stops listening. */
  close(): Promise<void>;
}

/** @throws Error when the socket cannot be made or TLS does not take the certificates */
export async function serve(options: ServeOptions): Promise<ProviderServer> {
  const { tls, log } = options;
  const connections = new Set<Promise<Connection>>();
  const accept = (socket: Socket): void => {
    socket.on("error", (error) => log("debug", "connection failed", { error: systemErrorText(error) }));
    // The handshake line does not wait for the gRPC and protobuf libraries to load.
    const connection = import("./connection.ts").then(({ openConnection }) =>
      openConnection(socket, options),
    );
    connections.add(connection);
    socket.on("close", () => {
      connections.delete(connection);
      void closeConnection(connection);
    });
  };
  const listener = tls === undefined ? createServer(accept) : createMutualTlsServer(tls, accept);
  // These include the sockets whose TLS handshake has not finished, which would keep the listener from closing.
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
    close: async () => {
      const closed = new Promise((resolve) => listener.close(resolve));
      await Promise.all([...connections].map(closeConnection));
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

const closeConnection = async (connection: Promise<Connection>): Promise<void> => (await connection).close();

/**
 * Creates a server that accepts only the client that presents exactly the announced certificate. TLS proves that the client has
 * the certificate's private key.
 *
 * The certificate is compared instead of being trusted as an authority. Node.js parses all of its built-in root certificates as
 * soon as a context has any authority, which takes over 20 ms at each start of the provider.
 */
function createMutualTlsServer(
  { certificate, clientCertificatePem }: NonNullable<ServeOptions["tls"]>,
  accept: (socket: Socket) => void,
): Server {
  const expected = new X509Certificate(clientCertificatePem).raw;
  const settings = {
    cert: certificate.certificatePem,
    key: certificate.privateKeyPem,
    // An omitted list would stand for the built-in root certificates.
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
