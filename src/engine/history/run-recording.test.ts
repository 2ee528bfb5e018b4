import { chmodSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { createExternalEngine } from "../external/external-engine.ts";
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
    [".conn3x/history/blue", backend('backend "s3" {}'), { TF_WORKSPACE: "blue" }],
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

  test("uses the passphrase of the state, and reads old records with the old key provider", async () => {
    const variable = 'variable "key" { default = "the old passphrase" }\n';
    const block = `encryption {\nkey_provider "pbkdf2" "a" { passphrase = var.key }\n${method("key_provider.pbkdf2.a")}}`;
    await recordRun(await createProject({ ...backend(block), "variables.tf": variable }), 1, "web/a web1");
    const location = await createProject(backend(""));
    vi.stubEnv("TF_ENCRYPTION", provider("old") + provider("new") + method("key_provider.pbkdf2.new"));
    await recordRun(location, 2, "web/a web1");
    expect(isInClearText()).toBe(false);
    expect(await listRuns(location, { hosts: ["web1"] })).toEqual([2, 1]);
    vi.stubEnv("TF_ENCRYPTION", provider("new") + method("key_provider.pbkdf2.new"));
    expect(await listRuns(location)).toEqual([2, "encrypted"]);
  });

  test.each<[string, string, Record<string, string>]>([
    ["another key provider", `key_provider "aws_kms" "a" {}\n${method("key_provider.aws_kms.a")}`, {}],
    ["TF_ENCRYPTION in JSON syntax", '{"state": {"method": "method.aes_gcm.main"}}', {}],
    [
      "a block in JSON syntax",
      "",
      { "main.tf.json": '{"terraform": {"encryption": {"state": {"enforced": true}}}}' },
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
