/**
 * Installs Conn3x from a fresh clone into a temporary npm prefix, and uses it outside the clone. npm works offline,
 * with the cache that `npm ci` has filled.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { must } from "../support/lab/run.ts";
import { findEngines } from "./engine.ts";

const root = join(import.meta.dirname, "../..");
const tofu = findEngines().find(({ name }) => name === "tofu");
const circuit = `variable "path" {}
variable "content" {}

circuit "self" {
  hosts = { here = { address = "localhost", transport = "local" } }
  step "note" {
    file {
      path    = var.path
      content = var.content
    }
  }
}
`;
let home: string;
let repository: string;

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), "conn3x-install-"));
  repository = join(home, "repository");
  const git = (cwd: string, ...args: readonly string[]) =>
    execFileSync("git", args, { cwd, encoding: "utf8" });
  // The repository has the uncommitted changes too. The build does not need the tests.
  const files = git(root, "ls-files", "-zco", "--exclude-standard", "--", ":!test").split("\0").slice(0, -1);
  for (const file of files.filter((name) => existsSync(join(root, name))))
    cpSync(join(root, file), join(repository, file));
  git(repository, "init", "-q");
  git(repository, "add", "--all");
  git(repository, "-c", "user.name=test", "-c", "user.email=test@example.invalid", "commit", "-qm", "Test");
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

test.skipIf(tofu === undefined).for([
  [
    "npm pack",
    'git clone -q "$REPOSITORY" clone && cd clone && npm ci && npm pack && npm install -g ./conn3x-*.tgz && rm -rf ../clone',
  ],
  ["a Git URL", 'npm install -g "git+file://$REPOSITORY"'],
])("%s gives a working program and provider", { timeout: 600_000 }, async ([, install]) => {
  const directory = mkdtempSync(join(home, "user-"));
  const prefix = join(directory, "prefix");
  const project = join(directory, "project");
  const note = join(directory, "note");
  const env = {
    ...process.env,
    PATH: `${prefix}/bin:${process.env.PATH}`,
    REPOSITORY: repository,
    XDG_CACHE_HOME: join(directory, "cache"),
    TF_CLI_CONFIG_FILE: join(directory, "tofurc"),
    TF_VAR_path: note,
    npm_config_prefix: prefix,
    npm_config_offline: "true",
  };
  const run = (script: string) => must(["sh", "-ec", `cd "${project}"; ${script}`], { env });
  mkdirSync(project);
  await run(install!);

  expect(await run(`${prefix}/bin/conn3x demo`)).toContain("the handler restarted the service");
  writeFileSync(join(project, "main.circuit.hcl"), circuit);
  await run("conn3x apply -auto-approve -var content=embedded");
  expect(readFileSync(note, "utf8")).toBe("embedded");

  writeFileSync(
    env.TF_CLI_CONFIG_FILE,
    `provider_installation {\n  dev_overrides { "conn3x/conn3x" = "${prefix}/bin" }\n}\n`,
  );
  await run(`conn3x compile && "${tofu!.program}" apply -auto-approve -var content=tofu`);
  expect(readFileSync(note, "utf8")).toBe("tofu");
});
