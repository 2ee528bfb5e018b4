import { expect, test } from "vitest";
import type { Diagnostic } from "../../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../../diagnostics/source.ts";
import { createScope } from "../../../../lang/eval/scope.ts";
import { parseFile } from "../../../../lang/hcl/parse/parse.ts";
import { remoteBackends } from "../backends.ts";
import { readBodySettings } from "../settings.ts";
import { parseS3Settings } from "./s3-settings.ts";
import { s3Spec } from "./s3-spec.ts";

function configure(text: string, environment: NodeJS.ProcessEnv = {}, workspace = "default") {
  const problems: Diagnostic[] = [];
  const report = (problem: Diagnostic) => problems.push(problem);
  const { body } = parseFile(new SourceFile("backend.tf", `${text}\n`, 0, "values"));
  const block = readBodySettings(body, { type: "s3", spec: s3Spec, scope: createScope({}) }, report);
  const settings = { bucket: "b", key: "web/state", region: "eu-west-1", ...block };
  return { backend: remoteBackends.get("s3")!.backend(settings, environment, report, workspace), problems };
}

test.each([
  ['bucket = ""', '"bucket" is required'],
  ['region = ""', '"region" is required'],
  ['region = "evil.test/"', '"region" and "sts_region" must be names'],
  ['key = "/state"', '"key" must not begin or end with a slash'],
  ['key = "a/../state"', '"key" must not'],
  ['workspace_key_prefix = "env/"', '"workspace_key_prefix" must not'],
  ['endpoints = { s4 = "https://a.test" }', 'no attribute "s4"'],
  ['endpoints = { s3 = "https://ada:hunter2@a.test" }', "without a login"],
  ['endpoints = { s3 = "a.test" }\nendpoint = "b.test"', 'Only one of "endpoints.s3" and "endpoint"'],
  ['sse_customer_key = "hunter2"', "32 bytes in base64"],
  ['sse_customer_key = "hunter2"\nkms_key_id = "k"', 'Only one of "kms_key_id"'],
  ['secret_key = "hunter2"', "must be set together"],
  ['assume_role = { session_name = "a" }', '"assume_role.role_arn" is required'],
  ['assume_role = { role_arn = "a", duration = "5m" }', 'between "15m" and "12h"'],
  ['assume_role = { role_arn = "a" }\nexternal_id = "b"', 'Only one of "assume_role" and "external_id"'],
  ['assume_role_with_web_identity = { role_arn = "a" }', 'requires "web_identity_token"'],
  ['allowed_account_ids = ["1"]\nforbidden_account_ids = ["2"]', "Only one of"],
  ['shared_config_files = ["a", "b"]', "only one file"],
  ["max_retries = -1", "whole number"],
  ['retry_mode = "legacy"', '"standard" or "adaptive"'],
  ['dynamodb_table = "locks"', "Use -engine=tofu"],
  ['dynamodb_table = "locks"\nuse_lockfile = true', "Use -engine=tofu"],
])("rejects %j", (text, detail) => {
  const { problems } = configure(text);
  expect(problems).toMatchObject([{ severity: "error", detail: expect.stringContaining(detail) }]);
  expect(problems[0]!.detail).not.toContain("hunter2");
});

test.each<[string, NodeJS.ProcessEnv, string, string]>([
  ["", {}, "default", "s3://b/web/state"],
  ["", {}, "blue", "s3://b/env:/blue/web/state"],
  ['workspace_key_prefix = ""', {}, "blue", "s3://b/blue/web/state"],
  [
    'region = ""',
    { AWS_DEFAULT_REGION: "auto", AWS_S3_ENDPOINT: "a.test" },
    "default",
    "s3://b/web/state at https://a.test",
  ],
  [
    'endpoint = "http://b.test"',
    { AWS_ENDPOINT_URL_S3: "a.test" },
    "default",
    "s3://b/web/state at http://b.test",
  ],
])("locates the state with %j and %j in the workspace %s", (text, environment, workspace, name) => {
  expect(configure(text, environment, workspace).backend?.name).toBe(name);
});

test.each([
  ["use_lockfile = true", []],
  ["", ["backend-without-locking"]],
  ['use_lockfile = true\nkms_key_id = "k"', ["unused-backend-encryption-key"]],
  ["use_lockfile = true\ninsecure = true", ["insecure-backend-connection"]],
  ['use_lockfile = true\nendpoint = "http://a.test"', ["insecure-backend-connection"]],
])("warns about %j with %j", (text, codes) => {
  expect(configure(text).backend!.cautions!.map(({ code }) => code)).toEqual(codes);
});

test("lists workspaces under the prefix that their keys have", () => {
  const settings = { bucket: "b", key: "state", region: "eu-west-1", workspace_key_prefix: "teams//web" };
  expect(parseS3Settings(settings, {}, () => undefined)?.workspacePrefix).toBe("teams/web");
});
