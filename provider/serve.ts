/**
 * @module Serves the plugin protocol on a unix socket, to OpenTofu that started this process as well as to one that
 * has the address to attach to.
 *
 * Every connection gets a provider of its own: an attached OpenTofu opens one for each provider configuration (alias),
 * and what one is configured with must never reach the resources of another.
 */

import { createServer } from "node:net";
import { ServerCredentials } from "@grpc/grpc-js";
import { systemErrorText } from "../src/diagnostics/system-error.ts";
import type { Certificate } from "../src/platform/grpc/certificate.ts";
import type { Connection, ConnectionOptions } from "./connection.ts";

export interface ServeOptions extends ConnectionOptions {
  /** In a directory that nobody else may enter. */
  readonly socketPath: string;
  /** Both sides prove who they are. Without it whoever can open the socket is served. */
  readonly tls?: { readonly certificate: Certificate; readonly clientCertificatePem: string };
}

export interface Serving {
  /** Ends what is in flight, then all connections and their providers, and stops listening. */
  close(): Promise<void>;
}

/** @throws Error when the socket cannot be made or TLS does not take the certificates */
export async function serve(options: ServeOptions): Promise<Serving> {
  const credentials = serverCredentials(options.tls);
  const connections = new Set<Promise<Connection>>();
  const listener = createServer((socket) => {
    socket.on("error", (error) =>
      options.log("debug", "the connection broke", { error: systemErrorText(error) }),
    );
    // The handshake line does not wait for the protobuf library and the message descriptors to load.
    const connection = import("./connection.ts").then(({ openConnection }) =>
      openConnection(socket, credentials, options),
    );
    connections.add(connection);
    socket.on("close", () => {
      connections.delete(connection);
      void closeConnection(connection);
    });
  });
  await new Promise<void>((resolve, reject) => {
    listener.once("error", reject);
    listener.listen(options.socketPath, resolve);
  });
  return {
    close: async () => {
      const closed = new Promise((resolve) => listener.close(resolve));
      await Promise.all([...connections].map(closeConnection));
      await closed;
    },
  };
}

const closeConnection = async (connection: Promise<Connection>): Promise<void> => (await connection).close();

function serverCredentials(tls: ServeOptions["tls"]): ServerCredentials {
  if (tls === undefined) return ServerCredentials.createInsecure();
  const { certificate, clientCertificatePem } = tls;
  return ServerCredentials.createSsl(
    Buffer.from(clientCertificatePem),
    [
      {
        cert_chain: Buffer.from(certificate.certificatePem),
        private_key: Buffer.from(certificate.privateKeyPem),
      },
    ],
    true,
  );
}
