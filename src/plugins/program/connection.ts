/**
 * @module Connects to a plug-in over a channel that other local users cannot access. This is either a Unix socket in a
 * private directory, or a TCP port with mutual TLS.
 */
import type { ClientHttp2Session } from "node:http2";
import { connect } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import type { PemCertificate } from "../../platform/grpc/certificate.ts";
import { connectOverSocket } from "../../platform/grpc/client.ts";
import type { PluginListenAddress } from "./handshake.ts";
import { protocolError } from "./plugin-error.ts";

/**
 * Opens an HTTP/2 session to the address from a plug-in's handshake.
 *
 * @throws PluginError if no server responds, or if a TCP server does not require a client certificate
 */
export async function connectToPlugin(
  name: string,
  address: PluginListenAddress,
  certificate: PemCertificate,
): Promise<ClientHttp2Session> {
  if ("path" in address) {
    const session = connectOverSocket(connect(address));
    if (await isServerResponding(session)) return session;
    throw protocolError(
      name,
      "No gRPC server responded on the socket that the plug-in announced in its handshake.",
    );
  }
  const { certificatePem: cert, privateKeyPem: key } = certificate;
  // Set `rejectUnauthorized` explicitly, because NODE_TLS_REJECT_UNAUTHORIZED can change the default.
  const server = {
    ...address,
    ca: cert,
    servername: "localhost",
    ALPNProtocols: ["h2"],
    rejectUnauthorized: true,
  };
  if (await acceptsAnonymousClients(server))
    throw protocolError(
      name,
      "The plug-in accepts connections without a client certificate, so any local user could call it. It must require mutual TLS.",
    );
  const session = connectOverSocket(connectTls({ ...server, cert, key }));
  if (await isServerResponding(session)) return session;
  throw protocolError(
    name,
    "No gRPC server with the TLS certificate from CONN3X_PLUGIN_CERTIFICATE responded on the port that the plug-in announced.",
  );
}

/**
 * Checks whether a server accepts clients without a certificate. TLS 1.3 reports a rejection only after the handshake,
 * so the check sends the HTTP/2 preface and waits for a response.
 */
function acceptsAnonymousClients(server: ConnectionOptions): Promise<boolean> {
  const socket = connectTls(server, () =>
    socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0"),
  );
  return new Promise<boolean>((resolve) => {
    socket.once("data", () => resolve(true));
    for (const event of ["error", "end", "close"]) socket.on(event, () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Checks whether an HTTP/2 server responds, by waiting for its initial SETTINGS frame (RFC 9113, section 3.4). */
const isServerResponding = (session: ClientHttp2Session): Promise<boolean> =>
  new Promise((resolve) => {
    session.once("remoteSettings", () => resolve(true));
    for (const event of ["error", "close"]) session.once(event, () => resolve(false));
  });
