import { chmodSync, cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { aesMethod, target, unencrypted } from "../encryption/testing/settings.ts";
import { createExternalEngine } from "../external/external-engine.ts";
import { reencryptHistory } from "./reencrypt-history.ts";
import { createProject, listRuns, recordRun, useTemporaryDirectory } from "./testing/history-project.ts";

useTemporaryDirectory();

const firstSummary = "20270101T000000000Z-000000000001.summary.json";
const history = "terraform.tfstate.history";
const backend = (text: string) => ({ "main.tf": `terraform {\n${text}\n}\n` });

describe("location", () => {
  const initialised = JSON.stringify({
    backend: { type: "local", config: { path: "given", workspace_dir: null } },
  });

  test.each<[string, Record<string, string>, Record<string, string>]>([
    [history, {}, {}],
    ["states/web.history", backend('backend "local" { path = "states/web" }'), {}],
    ["given.history", { ...backend('backend "local" {}'), ".terraform/terraform.tfstate": initialised }, {}],
    [`terraform.tfstate.d/blue/${history}`, { ".terraform/environment": "blue" }, {}],
    [".conn3x/history/blue", backend('backend "gcs" {}'), { TF_WORKSPACE: "blue" }],
    [".conn3x/history/default", backend("cloud {}"), {}],
    ["shared/default", backend('backend "http" {}'), { CONN3X_HISTORY_DIR: "shared" }],
  ])("records are stored in %s", async (directory, files, environment) => {
    for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
    const location = await createProject(files, { engine: createExternalEngine("tofu", []) });
    expect(await recordRun(location, 1)).toEqual([]);
    expect(readdirSync(directory)).toContain(firstSummary);
  });

  test("records get the permissions of a local state", async () => {
    const location = await createProject({ "terraform.tfstate": "" });
    chmodSync("terraform.tfstate", 0o640);
    await recordRun(location, 1);
    expect(statSync(`${history}/${firstSummary}`).mode & 0o777).toBe(0o640);
  });

  test("a store that cannot be written causes one warning", async () => {
    const warnings = await recordRun(await createProject({ [history]: "a file" }), 1);
    expect(warnings).toMatchObject([{ severity: "warning", code: "history-write-failed" }]);
  });

  test("nothing is written if the history is disabled", async () => {
    expect(await recordRun(await createProject({}, { settings: { enabled: false } }), 1)).toEqual([]);
    expect(readdirSync(".")).toEqual([]);
  });
});

describe("retention", () => {
  test.each([
    [{}, [367, 2]],
    [{ retention_days: 30 }, [367]],
    [{ retention_days: 0 }, [367, 2, 1]],
  ])("the settings %j keep the runs of the days %j", async (settings, expected) => {
    const location = await createProject({}, { settings });
    for (const day of [1, 2, 367]) await recordRun(location, day);
    expect(await listRuns(location)).toEqual(expected);
  });

  test("deletes the temporary file of a killed run with its record, and no other file", async () => {
    const location = await createProject();
    await recordRun(location, 1);
    const temporary = `${history}/.${firstSummary}.${crypto.randomUUID()}.tmp`;
    for (const path of [temporary, `${history}/notes.txt`]) writeFileSync(path, "");
    await recordRun(location, 400);
    const others = readdirSync(history).filter((name) => !name.includes("000000000400"));
    expect(others.sort()).toEqual([".gitignore", "notes.txt"]);
  });
});

describe("encryption", { timeout: 60_000 }, () => {
  const provider = (name: string) =>
    `key_provider "pbkdf2" "${name}" { passphrase = "the ${name} passphrase" }\n`;
  const method = (keys: string) =>
    `method "aes_gcm" "main" { keys = ${keys} }\nstate { method = method.aes_gcm.main }\n`;
  const isInClearText = (): boolean =>
    readdirSync(history).some((name) => readFileSync(`${history}/${name}`, "utf8").includes("web1"));

  test("stays readable when encryption is enabled, rotated and disabled", async () => {
    const location = await createProject();
    const use = (settings: string) => vi.stubEnv("TF_ENCRYPTION", settings);
    await recordRun(location, 1, "web/a web1");
    use(aesMethod("a") + unencrypted + target("aes_gcm.a", "unencrypted.clear"));
    expect(await reencryptHistory(location)).toEqual([]);
    await recordRun(location, 2, "web/a web1");
    expect(isInClearText()).toBe(false);
    use(aesMethod("a") + aesMethod("b") + target("aes_gcm.b", "aes_gcm.a"));
    expect(await reencryptHistory(location)).toEqual([]);
    use(aesMethod("b") + target("aes_gcm.b"));
    await recordRun(location, 3, "web/a web1");
    expect(await listRuns(location, { hosts: ["web1"] })).toEqual([3, 2, 1]);
    use("");
    expect(await listRuns(location)).toEqual(["encrypted", "encrypted", "encrypted"]);
    use(aesMethod("b") + unencrypted + target("unencrypted.clear", "aes_gcm.b"));
    expect(await reencryptHistory(location)).toEqual([]);
    use("");
    expect(await listRuns(location, { hosts: ["web1"] })).toEqual([3, 2, 1]);
  });

  test("the previous key and an old copy of the history do not decrypt new records", async () => {
    const location = await createProject();
    vi.stubEnv("TF_ENCRYPTION", aesMethod("a") + target("aes_gcm.a"));
    await recordRun(location, 1, "web/a web1");
    cpSync(history, "copy", { recursive: true });
    vi.stubEnv("TF_ENCRYPTION", aesMethod("a") + aesMethod("b") + target("aes_gcm.b", "aes_gcm.a"));
    await recordRun(location, 2, "web/a web1");
    cpSync("copy", history, { recursive: true });
    vi.stubEnv("TF_ENCRYPTION", aesMethod("a") + target("aes_gcm.a"));
    expect(await listRuns(location)).toEqual([1, "encrypted"]);
  });

  test.each<[string, string, Record<string, string>]>([
    ["another key provider", `key_provider "aws_kms" "a" {}\n${method("key_provider.aws_kms.a")}`, {}],
    [
      "another method in JSON syntax",
      '{"method": {"external": {"m": {}}}}',
      { "main.tf.json": '{"terraform": {"encryption": {"state": {"method": "method.external.m"}}}}' },
    ],
  ])("with %s, records nothing until CONN3X_HISTORY_PASSPHRASE is set", async (_, settings, files) => {
    vi.stubEnv("TF_ENCRYPTION", settings);
    const location = await createProject(files);
    const [warning] = await recordRun(location, 1, "web/a web1");
    expect(warning?.detail).toContain("CONN3X_HISTORY_PASSPHRASE");
    expect(existsSync(history)).toBe(false);
    vi.stubEnv("CONN3X_HISTORY_PASSPHRASE", "a separate passphrase");
    expect(await recordRun(location, 2, "web/a web1")).toEqual([]);
    expect([await listRuns(location), isInClearText()]).toEqual([[2], false]);
  });

  test.each([
    ['method "unencrypted" "off" {}\nstate { method = method.unencrypted.off }'],
    [provider("a") + method("key_provider.pbkdf2.a").replace("state {", "plan {")],
  ])("does not encrypt if the state is not encrypted: %j", async (settings) => {
    vi.stubEnv("TF_ENCRYPTION", settings);
    await recordRun(await createProject(), 1, "web/a web1");
    expect(isInClearText()).toBe(true);
  });
});
