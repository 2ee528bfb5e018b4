import { rmSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { loadConfiguration } from "../../compiler/index.ts";
import { useEmptyDirectory } from "../../engine/encryption/testing/settings.ts";
import * as boundary from "../../platform/files/file-access-boundary.ts";
import { initializeBackend } from "../testing/backend-project.ts";
import { openFleetStorage } from "./open-fleet-storage.ts";

useEmptyDirectory();

const connection = { conn_str: "postgres://ops:hunter2@127.0.0.1:1/state" };

const getCode = (opening: Promise<unknown>) => opening.catch(({ diagnostic }) => diagnostic.code);

test.each([
  ["unsupported-fleet-backend", "local", {}],
  ["unsupported-fleet-backend", "http", { address: "http://127.0.0.1:1" }],
  ["unsupported-fleet-backend", "consul", {}],
  ["invalid-backend-configuration", "pg", { conn_str: "'" }],
  ["unsupported-backend-setting", "s3", { bucket: "b", key: "k", region: "us-east-1", dynamodb_table: "t" }],
])("reports %s for a %s backend", async (code, type, settings) => {
  expect(await getCode(openFleetStorage(await initializeBackend(type, settings), "default"))).toBe(code);
});

test("refuses a configuration without a backend", async () => {
  writeFileSync("main.tf", "");
  const configuration = await loadConfiguration(".", { kinds: new Map() });
  expect(await getCode(openFleetStorage({ configuration, variables: [] }, "default"))).toBe(
    "unsupported-fleet-backend",
  );
});

test("refuses an invalid workspace and a directory that has not been initialised", async () => {
  const project = await initializeBackend("pg", connection);
  expect(await getCode(openFleetStorage(project, "../x"))).toBe("invalid-workspace-name");
  rmSync(".conn3x", { recursive: true });
  expect(await getCode(openFleetStorage(project, "default"))).toBe("backend-init-required");
});

test("refuses an untrusted checkout", async () => {
  const project = await initializeBackend("pg", connection);
  vi.spyOn(boundary, "isCheckoutUntrusted").mockReturnValue(true);
  onTestFinished(() => void vi.restoreAllMocks());
  expect(await getCode(openFleetStorage(project, "default"))).toBe("untrusted-remote-backend");
});

test("names an unreachable database without its password", async () => {
  const storage = await openFleetStorage(await initializeBackend("pg", connection), "default");
  const { diagnostic } = await storage.objects.read("a").catch((error) => error);
  expect(diagnostic).toMatchObject({
    code: "fleet-storage-read-failed",
    detail: expect.stringContaining("127.0.0.1:1/state"),
  });
  expect(diagnostic.detail + storage.name).not.toContain("hunter2");
  await storage.close();
});
