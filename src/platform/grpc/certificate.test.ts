import { createPrivateKey, X509Certificate } from "node:crypto";
import { connect, createServer, type TLSSocket } from "node:tls";
import { describe, expect, it } from "vitest";
import { selfSignedCertificate } from "./certificate.ts";

describe("the certificate of a provider process", () => {
  const certificate = selfSignedCertificate(new Date("2030-06-15T12:00:00Z"));
  const parsed = new X509Certificate(certificate.der);

  it("is issued for localhost and signed with its own key", () => {
    expect(parsed.subject).toBe("O=Conn3x\nCN=localhost");
    expect(parsed.issuer).toBe(parsed.subject);
    expect(parsed.subjectAltName).toBe("DNS:localhost");
    expect(parsed.verify(parsed.publicKey)).toBe(true);
    expect(parsed.checkPrivateKey(createPrivateKey(certificate.privateKeyPem))).toBe(true);
  });

  it("is a CA certificate that is valid for both servers and clients", () => {
    expect(parsed.ca).toBe(true);
    // These are the OIDs for server and client authentication.
    expect(parsed.keyUsage).toEqual(["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"]);
  });

  it("is valid from one day before its creation until one year after it", () => {
    expect(new Date(parsed.validFrom).toISOString()).toBe("2030-06-14T12:00:00.000Z");
    expect(new Date(parsed.validTo).toISOString()).toBe("2031-06-15T12:00:00.000Z");
  });

  it("encodes dates in 2050 and later correctly", () => {
    const late = new X509Certificate(selfSignedCertificate(new Date("2049-12-31T12:00:00Z")).der);
    expect(new Date(late.validFrom).toISOString()).toBe("2049-12-30T12:00:00.000Z");
    expect(new Date(late.validTo).toISOString()).toBe("2050-12-31T12:00:00.000Z");
  });

  it("has a different serial number each time", () => {
    expect(new X509Certificate(selfSignedCertificate().der).serialNumber).not.toBe(parsed.serialNumber);
  });

  it("allows mutual TLS with the trusted peer and rejects other clients", async () => {
    const serverCertificate = selfSignedCertificate();
    const clientCertificate = selfSignedCertificate();
    expect(await handshake(serverCertificate, clientCertificate, clientCertificate)).toBe("authorized");
    expect(await handshake(serverCertificate, clientCertificate, selfSignedCertificate())).not.toBe(
      "authorized",
    );
  });
});

type TestCertificate = ReturnType<typeof selfSignedCertificate>;

/** Connects `client` to a server that trusts only `trusted`, and returns `authorized` if the server accepts it. */
async function handshake(
  server: TestCertificate,
  client: TestCertificate,
  trusted: TestCertificate,
): Promise<string> {
  const listener = createServer({
    cert: server.certificatePem,
    key: server.privateKeyPem,
    ca: trusted.certificatePem,
    requestCert: true,
  });
  await new Promise<void>((resolve) => listener.listen(0, "127.0.0.1", resolve));
  const { port } = listener.address() as { port: number };
  const outcome = new Promise<string>((resolve) => {
    listener.on("secureConnection", (socket: TLSSocket) =>
      resolve(socket.authorized ? "authorized" : "let in"),
    );
    listener.on("tlsClientError", (error) => resolve(error.message));
  });
  const socket = connect({
    port,
    host: "127.0.0.1",
    servername: "localhost",
    cert: client.certificatePem,
    key: client.privateKeyPem,
    ca: server.certificatePem,
  });
  socket.on("error", () => undefined);
  const result = await outcome;
  socket.destroy();
  listener.close();
  return result;
}
