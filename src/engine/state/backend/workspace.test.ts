import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { checkDefaultWorkspace } from "./workspace.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-workspace-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

const choose = (name: string, data = ".terraform"): void => {
  mkdirSync(join(directory, data));
  writeFileSync(join(directory, data, "environment"), name);
};

test("accepts the default workspace, which is used if none is selected", () => {
  expect(checkDefaultWorkspace({}, directory)).toBe(undefined);
  expect(checkDefaultWorkspace({ TF_WORKSPACE: "" }, directory)).toBe(undefined);
  expect(checkDefaultWorkspace({ TF_WORKSPACE: "default" }, directory)).toBe(undefined);
});

test("prefers TF_WORKSPACE to the workspace selected in the directory", () => {
  choose("staging");
  expect(checkDefaultWorkspace({ TF_WORKSPACE: "default" }, directory)).toBe(undefined);
  expect(checkDefaultWorkspace({ TF_WORKSPACE: "prod" }, directory)).toMatchObject({
    summary: 'Workspace "prod" requires an external engine',
    detail: expect.stringContaining("-state=terraform.tfstate.d/prod/terraform.tfstate"),
  });
});

test("reads the selected workspace from TF_DATA_DIR", () => {
  choose("staging\n", "data");
  expect(checkDefaultWorkspace({}, directory)).toBe(undefined);
  expect(checkDefaultWorkspace({ TF_DATA_DIR: "data" }, directory)?.summary).toContain('"staging"');
});
