/**
 * @module The connection to a plug-in, closed to other users of this machine: a socket by its private directory, a port by TLS
 * with a certificate that only the two sides have.
 */
import type { ClientHttp2Session } from "node:http2";
import { connect } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import type { PemCertificate } from "../../platform/grpc/certificate.ts";
import { connectOverSocket } from "../../platform/grpc/client.ts";
import type { Address } from "./handshake.ts";
import { protocolError } from "./plugin-error.ts";

/** @throws PluginError */
export async function connectTo(
  name: string,
  address: Address,
  certificate: PemCertificate,
): Promise<ClientHttp2Session> {
  if ("path" in address) {
    const session = connectOverSocket(connect(address));
    if (await isServed(session)) return session;
    throw protocolError(
      name,
      "No gRPC server responded on the socket that the plug-in announced in its handshake.",
    );
  }
  const { certificatePem: cert, privateKeyPem: key } = certificate;
  // `rejectUnauthorized` is the default, unless NODE_TLS_REJECT_UNAUTHORIZED says otherwise.
  const server = {
    ...address,
    ca: cert,
    servername: "localhost",
    ALPNProtocols: ["h2"],
    rejectUnauthorized: true,
  };
  if (await servesStrangers(server))
    throw protocolError(
      name,
      "The plug-in accepts connections without a client certificate, so any local user could call it. It must require mutual TLS.",
    );
  const session = connectOverSocket(connectTls({ ...server, cert, key }));
  if (await isServed(session)) return session;
  throw protocolError(
    name,
    "No gRPC server with the TLS certificate from CONN3X_PLUGIN_CERTIFICATE responded on the port that the plug-in announced.",
  );
}

/** Under TLS 1.3 a client learns of its refusal only after the handshake, so it has to say something: HTTP/2's preface. */
function servesStrangers(server: ConnectionOptions): Promise<boolean> {
  const socket = connectTls(server, () =>
    socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0"),
  );
  return new Promise<boolean>((resolve) => {
    socket.once("data", () => resolve(true));
    for (const event of ["error", "end", "close"]) socket.on(event, () => resolve(false));
  }).finally(() => socket.destroy());
}

/** An HTTP/2 server begins with its settings (RFC 9113, section 3.4). */
const isServed = (session: ClientHttp2Session): Promise<boolean> =>
  new Promise((resolve) => {
    session.once("remoteSettings", () => resolve(true));
    for (const event of ["error", "close"]) session.once(event, () => resolve(false));
  });
