/** Connects clients and workers to a real Temporal server through a proxy that requires mutual TLS and an API key. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, createSecureServer, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { createWorkerFixture, hasFleetServers, useFleetServers } from "./worker-fixture.ts";

/** Creates `ca.pem`, and a certificate and a key for `server` and `client`. */
function createCertificates(directory: string): void {
  const create = (name: string, ...args: string[]) =>
    execFileSync(
      "openssl",
      [
        ...`req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem`.split(
          " ",
        ),
        ...args,
      ],
      { cwd: directory, stdio: "pipe" },
    );
  create("ca");
  for (const name of ["server", "client"])
    create(
      name,
      ..."-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:temporal.test".split(
        " ",
      ),
    );
}

/** Starts the proxy, and returns its address. */
async function startProxy(directory: string, target: string): Promise<string> {
  const [ca, cert, key] = ["ca.pem", "server.pem", "server.key"].map((name) =>
    readFileSync(join(directory, name)),
  );
  const upstream = connect(`http://${target}`).on("error", () => {});
  const server = createSecureServer({ ca, cert, key, requestCert: true }).on(
    "stream",
    (stream: ServerHttp2Stream, headers) => {
      stream.on("error", () => {});
      if (headers.authorization !== "Bearer api-key") {
        const refusal = {
          "content-type": "application/grpc",
          "grpc-status": "16",
          "grpc-message": "wrong API key",
        };
        return stream.respond(refusal, { endStream: true });
      }
      const request = upstream.request({ ...headers, ":scheme": "http" }).on("error", () => {});
      const trailers: IncomingHttpHeaders = {};
      stream.on("close", () => request.close()).pipe(request);
      request.on("trailers", (received) => Object.assign(trailers, received));
      request.on("response", (response) => {
        if (stream.destroyed) return;
        if ("grpc-status" in response) return stream.respond(response, { endStream: true });
        stream.respond(response, { waitForTrailers: true });
        request.pipe(stream.on("wantTrailers", () => stream.sendTrailers(trailers)));
      });
    },
  );
  onTestFinished(() => {
    upstream.destroy();
    server.close();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.skipIf(!hasFleetServers)("the connection to Temporal", () => {
  const servers = useFleetServers();
  const output = 'output "answer" {\n  value = 42\n}\n';

  test("uses mutual TLS and an API key from files", async () => {
    const { root, run, startWorker } = await createWorkerFixture(servers, output);
    createCertificates(root);
    writeFileSync(join(root, "api-key"), "api-key\n");
    const env = {
      TEMPORAL_ADDRESS: await startProxy(root, servers.temporal.address),
      TEMPORAL_TLS_SERVER_NAME: "temporal.test",
      TEMPORAL_TLS_SERVER_CA_CERT_PATH: join(root, "ca.pem"),
      TEMPORAL_TLS_CLIENT_CERT_PATH: join(root, "client.pem"),
      TEMPORAL_TLS_CLIENT_KEY_PATH: join(root, "client.key"),
      CONN3X_TEMPORAL_API_KEY_FILE: join(root, "api-key"),
    };
    await startWorker([], env);
    expect(await run("apply -auto-approve", 0, { env })).toContain("answer = 42");
    for (const missing of [
      { CONN3X_TEMPORAL_API_KEY_FILE: "" },
      { TEMPORAL_TLS_CLIENT_CERT_PATH: "", TEMPORAL_TLS_CLIENT_KEY_PATH: "" },
      { TEMPORAL_TLS_SERVER_CA_CERT_PATH: "" },
    ]) {
      expect(await run("runs list", 1, { env: { ...env, ...missing } })).toContain(
        "Failed to reach Temporal",
      );
      await expect(startWorker([], { ...env, ...missing })).rejects.toThrow("temporal-unavailable");
    }
  });

  test("suggests -local if Temporal is down, and is refused with -untrusted", async () => {
    const { run } = await createWorkerFixture(servers, output);
    const env = { TEMPORAL_ADDRESS: "127.0.0.1:1" };
    expect(await run("plan", 1, { env })).toMatch(/ECONNREFUSED.*use -local/);
    expect(await run("plan -untrusted", 1, { env })).not.toContain("ECONNREFUSED");
    expect(await run("plan -no-exec", 1, { env })).toContain("cannot use workers");
  });

  test("names the zone if no worker is running, and Ctrl-C releases the shards", async () => {
    const { run } = await createWorkerFixture(servers, output);
    let isInterrupted = false;
    const watch = (text: string) => {
      if (isInterrupted || !text.includes("No worker available")) return undefined;
      isInterrupted = true;
      return "SIGINT" as const;
    };
    expect(await run("plan", 1, { watch })).toContain('zone "default"');
    await run("plan -local");
  });
});
