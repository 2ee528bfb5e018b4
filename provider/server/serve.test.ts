import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { type Certificate, selfSignedCertificate } from "../../src/platform/grpc/certificate.ts";
import { createMemoryProvider } from "../testing/memory-provider.ts";
import { serve } from "./serve.ts";

const certificate = selfSignedCertificate();
const announced = selfSignedCertificate();

async function startServer() {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-serve-"));
  const socketPath = join(directory, "provider.sock");
  const serving = await serve({
    openProvider: () => createMemoryProvider("/dev/null"),
    socketPath,
    tls: { certificate, clientCertificatePem: announced.certificatePem },
    log: () => undefined,
  });
  onTestFinished(async () => {
    await serving.close();
    rmSync(directory, { recursive: true });
  });
  return { socketPath, serving };
}

/** Returns whether the server starts an HTTP/2 session with a client that presents the certificate, if any. */
function isServed(path: string, client: Certificate | undefined): Promise<boolean> {
  const session = connectHttp2("https://localhost", {
    createConnection: () =>
      connectTls({
        path,
        servername: "localhost",
        ALPNProtocols: ["h2"],
        ca: certificate.certificatePem,
        ...(client && { cert: client.certificatePem, key: client.privateKeyPem }),
      }),
  });
  return new Promise<boolean>((resolve) => {
    session.on("remoteSettings", () => resolve(true));
    session.on("error", () => resolve(false));
    session.on("close", () => resolve(false));
  }).finally(() => session.destroy());
}

test("serves only the client that presents the announced certificate", async () => {
  const { socketPath } = await startServer();
  const other = selfSignedCertificate();
  expect(new X509Certificate(other.der).subject).toBe(new X509Certificate(announced.der).subject);
  expect(await isServed(socketPath, undefined)).toBe(false);
  expect(await isServed(socketPath, other)).toBe(false);
  expect(await isServed(socketPath, certificate)).toBe(false);
  expect(await isServed(socketPath, announced)).toBe(true);
});

test("does not accept the announced certificate as a later element of another chain", async () => {
  const { socketPath } = await startServer();
  const other = selfSignedCertificate();
  const certificatePem = other.certificatePem + announced.certificatePem;
  expect(await isServed(socketPath, { ...other, certificatePem })).toBe(false);
});

test("closes while a client has not finished its TLS handshake", async () => {
  const { socketPath, serving } = await startServer();
  const silent = connect(socketPath).resume();
  const closed = once(silent, "close");
  // Connections are accepted in order, so once this later client is served, the server has also accepted the silent
  // one.
  expect(await isServed(socketPath, announced)).toBe(true);
  await serving.close();
  await closed;
});
