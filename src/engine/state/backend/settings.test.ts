/** Tests the parsing and validation of backend settings. */
import { expect, test } from "vitest";
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseFile } from "../../../lang/hcl/parse/parse.ts";
import { httpSpec, parseHttpSettings } from "./http-settings.ts";
import { computeCreationLockId, fnv1 } from "./pg-backend.ts";
import { parsePgConnection } from "./pg-connection.ts";
import {
  type BackendSettingValues,
  parseStringSettings,
  readBlockSettings,
  withEnvironment,
} from "./settings.ts";

/** Parses the body of an `http` backend block and returns its settings and error messages. */
function read(text: string) {
  const messages: string[] = [];
  const { body } = parseFile(new SourceFile("main.tf", text));
  const settings = readBlockSettings({ type: "http", body, range: body }, httpSpec, ({ summary, detail }) =>
    messages.push(`${summary}: ${detail}`),
  );
  return { settings, messages };
}

function http(settings: BackendSettingValues) {
  const messages: string[] = [];
  return { parsed: parseHttpSettings(settings, ({ detail }) => messages.push(detail)), messages };
}

test("converts block settings to their types and omits null values", () => {
  expect(
    read(
      'address = "http://a"\nretry_max = "4"\nskip_cert_verification = true\nusername = null\nheaders = { a = 1 }\n',
    ),
  ).toEqual({
    settings: { address: "http://a", retry_max: 4, skip_cert_verification: true, headers: { a: "1" } },
    messages: [],
  });
});

test.each([
  ['adress = "x"', /no setting "adress"\. Did you mean "address"\?/],
  ["address = var.x", /must be literal values/],
  ["retry_max = []", /The value must be a number/],
  ["headers {\n}", /Unsupported backend setting/],
])("rejects the block content %s", (text, expected) => {
  expect(read(`${text}\n`).messages).toEqual([expect.stringMatching(expected)]);
});

test("prefers -backend-config to the block, and the block to the environment", () => {
  const given = parseStringSettings([["username", "given"]], { type: "http", spec: httpSpec }, () => {});
  const settings = { address: "http://a", username: "block", ...given };
  const environment = { TF_HTTP_ADDRESS: "http://b", TF_HTTP_USERNAME: "c", TF_HTTP_RETRY_MAX: "7" };
  expect(withEnvironment(settings, httpSpec, environment, () => {})).toEqual({
    address: "http://a",
    username: "given",
    retry_max: 7,
  });
});

test.each<[BackendSettingValues, RegExp]>([
  [{}, /"address" is required.*TF_HTTP_ADDRESS/],
  [{ address: "ftp://a" }, /begins with http:\/\/ or https:\/\//],
  [{ address: "http://u%zz:p@a" }, /credentials in "address" contain a %/],
  [{ address: "http://a", lock_address: "http://u:%ff@a" }, /credentials in "lock_address" contain a %/],
  [{ address: "http://a", client_certificate_pem: "x" }, /must be set together/],
  [{ address: "http://a", retry_max: -1 }, /at least 0/],
  [{ address: "http://a", headers: { "Content-Type": "x" } }, /sets this header for each request/],
  [{ address: "http://a", headers: { "a b": "x" } }, /may contain only letters/],
  [{ address: "http://a", username: "u", headers: { Authorization: "x" } }, /when "username" is set/],
  [{ address: "http://a", headers: { a: " " } }, /empty/],
])("rejects the http settings %j", (settings, expected) => {
  const { parsed, messages } = http(settings);
  expect(parsed).toBeUndefined();
  expect(messages).toEqual([expect.stringMatching(expected)]);
});

test("uses the same defaults as OpenTofu", () => {
  const { parsed } = http({
    address: "http://a/b",
    lock_address: "http://a/l",
    unlock_address: "http://a/u",
  });
  expect(parsed).toMatchObject({
    updateMethod: "POST",
    lock: { method: "LOCK" },
    unlock: { method: "UNLOCK" },
    transport: { retries: 2, retryWait: { shortest: 1000, longest: 30_000 }, skipCertVerification: false },
  });
});

function connection(text: string, environment: NodeJS.ProcessEnv = {}) {
  const messages: string[] = [];
  return parsePgConnection(text, environment, ({ detail }) => messages.push(detail)) ?? messages;
}

test.each([
  ["postgres://me:p%20w@db.example:5433/state?sslmode=disable"],
  ["host=db.example port=5433 user=me password='p w' dbname=state sslmode=disable"],
  ["  host = db.example port=5433 user=me password=p\\ w dbname=state sslmode = 'disable'"],
])("parses the connection string %s", (text) => {
  expect(connection(text)).toMatchObject({
    host: "db.example",
    port: 5433,
    user: "me",
    password: "p w",
    database: "state",
    ssl: false,
  });
});

test("fills in parameters from libpq variables and passes unknown parameters as session settings", () => {
  const environment = {
    PGHOST: "h",
    PGPORT: "1",
    PGUSER: "u",
    PGPASSWORD: "p",
    PGDATABASE: "d",
    PGSSLMODE: "disable",
  };
  expect(connection("", environment)).toMatchObject({
    host: "h",
    port: 1,
    user: "u",
    password: "p",
    database: "d",
    ssl: false,
  });
  expect(connection("postgres://other/?sslmode=disable&search_path=a b", environment)).toMatchObject({
    host: "other",
    user: "u",
    options: "-c search_path=a\\ b",
  });
});

test("requires TLS by default and verifies certificates according to sslmode", () => {
  expect(connection("host=h user=u")).toMatchObject({ ssl: { rejectUnauthorized: false } });
  expect(connection("host=h user=u sslmode=verify-full")).toMatchObject({ ssl: {} });
  expect(connection("host=h user=u sslmode=verify-full")).not.toMatchObject({
    ssl: { checkServerIdentity: expect.anything() },
  });
  expect(connection("host=h user=u sslmode=verify-ca")).toMatchObject({
    ssl: { checkServerIdentity: expect.any(Function) },
  });
  expect(connection("host=/run/postgresql user=u")).toMatchObject({ ssl: false });
});

test.each([
  ["host", /not a valid connection string/],
  ["host=a port=x", /port/],
  ["host=a sslmode=prefer", /sslmode parameter must be/],
  ["host=a sslrootcert=/none", /no such file/],
])("rejects the connection string %s", (text, expected) => {
  expect(connection(text)).toEqual([expect.stringMatching(expected)]);
});

// The 32-bit FNV-1 test vectors are from http://www.isthe.com/chongo/tech/comp/fnv/.
test.each([
  ["", 0x811c9dc5],
  ["a", 0x050c5d7e],
  ["foobar", 0x31f0b262],
])("computes the FNV-1 hash of %j", (text, expected) => {
  expect(fnv1(Buffer.from(text))).toBe(expected);
});

test("uses a negative ID for the creation lock", () => {
  expect(computeCreationLockId("terraform_remote_state", "states")).toMatch(/^-\d+$/);
});
