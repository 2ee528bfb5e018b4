/** Tests that a checkout cannot use the `s3` backend to start programs or to obtain the controller's AWS credentials. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type AwsServer, startAwsServer } from "../../../src/engine/testing/aws-server.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let server: AwsServer;
let home: string;

beforeAll(async () => {
  program = await bundleProgram();
}, 120_000);
beforeEach(async () => {
  server = await startAwsServer();
  home = mkdtempSync(join(tmpdir(), "conn3x-s3-credentials-"));
  for (const name of ["checkout", ".aws"]) mkdirSync(join(home, name));
});
afterEach(async () => {
  await server.close();
  rmSync(home, { recursive: true });
});

const keys = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret", AWS_SESSION_TOKEN: "token" };
const conn3x = (args: readonly string[], env: Readonly<Record<string, string>> = {}) =>
  program.run(args, {
    cwd: join(home, "checkout"),
    env: { HOME: home, AWS_EC2_METADATA_DISABLED: "true", ...env },
  });

function writeBackend(settings: string): void {
  const required = 'bucket = "bucket"\nkey = "state"\nregion = "eu-west-1"\nuse_lockfile = true';
  writeFileSync(
    join(home, "checkout/main.tf"),
    `terraform {\nbackend "s3" {\n${required}\n${settings}\n}\n}\n`,
  );
}

/** Writes an AWS config file, and returns a function that checks whether its credential_process has run. */
function writeProcessProfile(name: string): () => boolean {
  const [marker, output] = [join(home, "started"), join(home, "output")];
  writeFileSync(output, JSON.stringify({ Version: 1, AccessKeyId: "key", SecretAccessKey: "secret" }));
  const profiles = `[default]\nrole_arn = arn:aws:iam::1:role/a\nsource_profile = b\n[profile b]\ncredential_process = touch ${marker} && cat ${output}\n`;
  writeFileSync(join(home, name), profiles);
  return () => existsSync(marker);
}

test("sends no AWS credentials to an endpoint of the checkout with -no-exec or -untrusted", async () => {
  writeBackend(`endpoints = { s3 = "${server.url}" }`);
  expect(await conn3x(["init"], keys)).toMatchObject({ status: 0, stderr: "" });
  server.requests.length = 0;
  expect((await conn3x(["plan", "-no-exec"], keys)).stderr).toContain(
    "Backend setting not allowed with -no-exec",
  );
  const confirmed = { ...keys, AWS_ENDPOINT_URL_S3: server.url };
  expect((await conn3x(["plan", "-untrusted"], confirmed)).stderr).toContain("Remote backend not allowed");
  expect(server.requests).toEqual([]);
  expect(await conn3x(["plan", "-no-exec"], confirmed)).toMatchObject({ status: 0, stderr: "" });
});

test("does not run a credential_process from the checkout during init", async () => {
  const hasStarted = writeProcessProfile("checkout/config");
  writeBackend('shared_config_files = ["config"]');
  const env = { AWS_ENDPOINT_URL: server.url };
  expect((await conn3x(["init"], env)).stderr).toContain("credential_process");
  expect((await conn3x(["init", "-no-exec"], env)).stderr).toContain(
    "Backend setting not allowed with -no-exec",
  );
  expect(hasStarted()).toBe(false);
});

test("runs the user's own credential_process unless -no-exec is set", async () => {
  const hasStarted = writeProcessProfile(".aws/config");
  writeBackend('shared_config_files = ["~/.aws/config"]');
  const env = { AWS_ENDPOINT_URL: server.url };
  expect((await conn3x(["init", "-no-exec"], env)).stderr).toContain("credential_process");
  expect(hasStarted()).toBe(false);
  expect(await conn3x(["init"], env)).toMatchObject({ status: 0, stderr: "" });
  expect(hasStarted()).toBe(true);
});
