import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type AwsServer, getSigningKey, startAwsServer } from "../../../testing/aws-server.ts";
import { requestFailures } from "../../state-backend.ts";
import type { BackendSettingValues } from "../settings.ts";
import { createBucket } from "./bucket.ts";
import { runCredentialProcess } from "./credential-process.ts";
import { parseS3Settings } from "./s3-settings.ts";

let server: AwsServer;
let home: string;

function setEnvironment(variables: Readonly<Record<string, string | undefined>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

beforeEach(async () => {
  server = await startAwsServer();
  home = mkdtempSync(join(tmpdir(), "conn3x-aws-"));
  for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) vi.stubEnv(name, undefined);
  setEnvironment({ HOME: home, AWS_ENDPOINT_URL: server.url, AWS_EC2_METADATA_DISABLED: "true" });
});
afterEach(async () => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
  await server.close();
});

function write(name: string, text: string): string {
  const path = join(home, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** Reads the state, and returns the access key of that request. */
async function readState(more: BackendSettingValues = {}) {
  const values = { bucket: "bucket", key: "state", region: "eu-west-1", ...more };
  const settings = parseS3Settings(values, process.env, ({ detail }) => expect.fail(detail))!;
  await createBucket(settings).get("state", requestFailures.read);
  return getSigningKey(server.requests.at(-1)!);
}

const keysOf = (name: string) => `[${name}]\naws_access_key_id = ${name}\naws_secret_access_key = secret\n`;
const ambient = { AWS_ACCESS_KEY_ID: "ambient", AWS_SECRET_ACCESS_KEY: "secret" };
const role = (name: string) => `arn:aws:iam::111122223333:role/${name}`;
const stsParameters = () => Object.fromEntries(new URLSearchParams(server.requests[0]!.body));
const temporary = {
  AccessKeyId: "temporary",
  SecretAccessKey: "secret",
  Token: "token",
  Expiration: "2999-01-01T00:00:00Z",
};

test.each<[BackendSettingValues, Record<string, string>, string]>([
  [{}, {}, "default"],
  [{}, { AWS_PROFILE: "work" }, "work"],
  [{}, { ...ambient, AWS_PROFILE: "work" }, "ambient"],
  [{ profile: "work" }, ambient, "work"],
  [{ profile: "work", access_key: "literal", secret_key: "secret" }, ambient, "literal"],
  [{ profile: "other", shared_credentials_files: ["~/other"] }, {}, "other"],
])("with %j and %j, uses the key %s", async (settings, variables, key) => {
  write(".aws/credentials", keysOf("default") + keysOf("work"));
  write("other", keysOf("other"));
  setEnvironment(variables);
  const before = { ...process.env };
  expect(await readState(settings)).toBe(key);
  expect({ ...process.env }).toEqual(before);
});

test("reports missing credentials and a missing profile without any request", async () => {
  await expect(readState()).rejects.toThrow("no AWS credentials were found");
  await expect(readState({ profile: "typo" })).rejects.toThrow('the AWS profile "typo" was not found');
  expect(server.requests).toEqual([]);
});

test("assumes the role of the settings with the ambient keys", async () => {
  setEnvironment(ambient);
  const assume_role = {
    role_arn: role("deploy"),
    duration: "1h30m",
    external_id: "id",
    tags: { team: "web" },
  };
  expect(await readState({ assume_role, sts_region: "us-west-2" })).toBe("deploy");
  expect(server.requests[0]!.headers.authorization).toMatch(/Credential=ambient\/\d+\/us-west-2\/sts/);
  expect(stsParameters()).toMatchObject({
    DurationSeconds: "5400",
    ExternalId: "id",
    "Tags.member.1.Value": "web",
  });
  expect(server.requests[1]!.headers["x-amz-security-token"]).toBe("role-token");
});

test("follows a chain of profiles to a credential_process", async () => {
  const output = write("output", JSON.stringify({ Version: 1, ...temporary }));
  write(
    ".aws/config",
    `[default]\nrole_arn = ${role("second")}\nsource_profile = first\n[profile first]\nrole_arn = ${role("first")}\nsource_profile = program\n[profile program]\ncredential_process = cat ${output}\n`,
  );
  await readState();
  expect(server.requests.map(getSigningKey)).toEqual(["temporary", "first", "second"]);
});

test.each(["false hunter2", "read code"])(
  "reports a credential_process that ends with %j, without its command line",
  async (command) => {
    write(".aws/config", `[default]\ncredential_process = echo locked >&2 && ${command}\n`);
    await expect(readState()).rejects.toThrow(/could not be obtained: credential_process failed\. locked\.$/);
  },
);

test("stops a credential_process that does not finish", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const running = runCredentialProcess("exec sleep 600");
  vi.advanceTimersByTime(300_000).useRealTimers();
  await expect(running).rejects.toThrow("did not finish within 300 seconds");
});

test("exchanges the web identity token of the environment", async () => {
  setEnvironment({ AWS_WEB_IDENTITY_TOKEN_FILE: write("token", "jwt\n"), AWS_ROLE_ARN: role("ci") });
  expect(await readState()).toBe("ci");
  expect(stsParameters()).toMatchObject({ Action: "AssumeRoleWithWebIdentity", WebIdentityToken: "jwt" });
});

test("uses the cached token of IAM Identity Center", async () => {
  const session = "[sso-session company]\nsso_region = us-east-1\nsso_start_url = https://sso.test/start\n";
  const config = write(
    "config",
    `[profile work]\nsso_session = company\nsso_account_id = 1\nsso_role_name = admin\n${session}`,
  );
  const cached = { accessToken: "sso-token", expiresAt: temporary.Expiration };
  write(`.aws/sso/cache/${hash("sha1", "company")}.json`, JSON.stringify(cached));
  const roleCredentials = {
    accessKeyId: "sso",
    secretAccessKey: "secret",
    sessionToken: "token",
    expiration: 3e13,
  };
  server.respond = ({ headers }, perform) =>
    headers["x-amz-sso_bearer_token"] === "sso-token"
      ? { body: JSON.stringify({ roleCredentials }) }
      : perform();
  expect(await readState({ profile: "work", shared_config_files: [config] })).toBe("sso");
});

test("queries the container's credentials endpoint", async () => {
  setEnvironment({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${server.url}/container` });
  server.objects.set("/container", JSON.stringify(temporary));
  expect(await readState()).toBe("temporary");
});

test("queries the instance metadata service of the settings", async () => {
  // If the setting were ignored, the request would still stay on loopback.
  setEnvironment({ AWS_EC2_METADATA_SERVICE_ENDPOINT: "http://127.0.0.1:1" });
  server.objects.set("/latest/meta-data/iam/security-credentials/", "web");
  server.objects.set("/latest/meta-data/iam/security-credentials/web", JSON.stringify(temporary));
  expect(await readState({ skip_metadata_api_check: false, ec2_metadata_service_endpoint: server.url })).toBe(
    "temporary",
  );
});

test("uses the endpoint of the selected profile", async () => {
  // The unreachable proxy stops a request to AWS.
  setEnvironment({ AWS_ENDPOINT_URL: undefined, HTTPS_PROXY: "127.0.0.1:1", NO_PROXY: "none.test" });
  write(".aws/credentials", keysOf("work"));
  write(
    ".aws/config",
    `[profile work]\nservices = own\n[services own]\ns3 =\n  endpoint_url = ${server.url}\n`,
  );
  expect(await readState({ profile: "work", max_retries: 0 })).toBe("work");
});

test("checks the account before it accesses the bucket", async () => {
  setEnvironment(ambient);
  await expect(readState({ allowed_account_ids: ["1"] })).rejects.toThrow("account 111122223333");
  await expect(readState({ forbidden_account_ids: ["111122223333"] })).rejects.toThrow("does not permit");
  expect(server.requests.map(({ method }) => method)).toEqual(["POST", "POST"]);
  expect(await readState({ allowed_account_ids: ["111122223333"] })).toBe("ambient");
  expect(await readState({ forbidden_account_ids: ["1"] })).toBe("ambient");
});
