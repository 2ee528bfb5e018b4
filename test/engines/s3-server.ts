/** @module Starts SeaweedFS on loopback as an S3 server that checks signatures. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { BackendSettingValues } from "../../src/engine/state/backend/settings.ts";

export const s3Keys = { access_key: "CONN3XTESTKEY", secret_key: "test/secret+word/1" };

export interface S3Server {
  /** The address of the S3 API: `http://127.0.0.1:PORT`. */
  readonly endpoint: string;
  createBucket(): Promise<TestBucket>;
  close(): Promise<void>;
}

export interface TestBucket {
  readonly name: string;
  /** The settings of a backend that locks its state, including the keys. Pass them to `parseS3Settings`. */
  readonly settings: BackendSettingValues;
  /** The same settings as the arguments of a `backend "s3"` block, but without `secret_key`. */
  readonly block: string;
}

/**
 * Starts the server, which takes a few seconds. Share it between tests, and give each test its own bucket.
 *
 * @param weed the result of `findTestProgram("weed")`
 */
export async function startS3Server(weed: string): Promise<S3Server> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-s3-"));
  const credentials = [{ accessKey: s3Keys.access_key, secretKey: s3Keys.secret_key }];
  const identities = [{ name: "test", credentials, actions: ["Admin", "Read", "Write", "List", "Tagging"] }];
  writeFileSync(join(directory, "s3.json"), JSON.stringify({ identities }));
  const services = ["s3", "filer", "master", "volume"];
  const ports = await findFreePorts(2 * services.length);
  const args = [
    "server",
    "-dir=.",
    "-ip=127.0.0.1",
    "-ip.bind=127.0.0.1",
    "-master.telemetry=false",
    "-master.peers=none",
    "-master.volumeSizeLimitMB=64",
    "-volume.max=1000",
    "-volume.minFreeSpace=0",
    "-s3",
    "-s3.config=s3.json",
    "-s3.port.iceberg=0",
    `-s3.localSocket=${join(directory, "s3.sock")}`,
    `-filer.localSocket=${join(directory, "filer.sock")}`,
    ...services.flatMap((name, index) => [
      `-${name}.port=${ports[index]}`,
      `-${name}.port.grpc=${ports[services.length + index]}`,
    ]),
  ];
  const child = spawn(weed, args, {
    cwd: directory,
    // A new server pauses for ten seconds before it creates a second volume for a bucket.
    env: { HOME: directory, TMPDIR: directory, WEED_MASTER_VOLUME_GROWTH_COPY_1: "1" },
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (part) => {
    log = `${log}${part}`.slice(-4000);
  });
  const exited = once(child, "exit");
  const endpoint = `http://127.0.0.1:${ports[0]}`;
  const close = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
    rmSync(directory, { recursive: true, force: true });
    // The location of these sockets is not configurable.
    services.forEach((name, index) => {
      rmSync(`/tmp/seaweedfs-${name}-grpc-${ports[services.length + index]}.sock`, { force: true });
    });
  };
  const deadline = Date.now() + 90_000;
  while ((await fetch(endpoint).catch(() => undefined))?.status !== 403) {
    if (child.exitCode !== null || Date.now() > deadline) {
      await close();
      throw new Error(`SeaweedFS did not start:\n${log}`);
    }
    await delay(50);
  }
  let buckets = 0;
  return {
    endpoint,
    async createBucket() {
      const name = `bucket-${++buckets}`;
      // Each directory in /buckets of the file server is a bucket.
      const response = await fetch(`http://127.0.0.1:${ports[1]}/buckets/${name}/`, { method: "POST" });
      if (!response.ok) throw new Error(`Failed to create a bucket: ${await response.text()}`);
      return describeBucket(name, endpoint);
    },
    close,
  };
}

function describeBucket(name: string, endpoint: string): TestBucket {
  const settings = {
    bucket: name,
    key: "site/terraform.tfstate",
    region: "us-east-1",
    endpoints: { s3: endpoint },
    use_path_style: true,
    use_lockfile: true,
    skip_credentials_validation: true,
    skip_requesting_account_id: true,
    skip_metadata_api_check: true,
    access_key: s3Keys.access_key,
  };
  const block = Object.entries(settings).map(([setting, value]) => `${setting} = ${JSON.stringify(value)}`);
  return { name, settings: { ...settings, ...s3Keys }, block: block.join("\n") };
}

async function findFreePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}
