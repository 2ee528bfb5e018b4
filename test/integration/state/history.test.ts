/** Tests the parts of the run history that need other programs: the Git status and the PostgreSQL store. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { readGitStatus } from "../../../src/engine/history/git-status.ts";
import {
  createProject,
  listRuns,
  recordRun,
  useTemporaryDirectory,
} from "../../../src/engine/history/testing/history-project.ts";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";

useTemporaryDirectory();

describe("Git status", () => {
  const identity = { GIT_AUTHOR_NAME: "a", GIT_COMMITTER_NAME: "a", EMAIL: "a@example.com" };
  const sh = (script: string): string =>
    execFileSync("sh", ["-ec", script], {
      encoding: "utf8",
      env: { PATH: process.env.PATH, ...identity },
    }).trim();
  const create = (options = ""): string =>
    `git init -q ${options} .; mkdir -p site; echo 1 | tee site/a.txt >terraform.tfstate; git add .; git commit -qm one`;

  test.each([
    ["no edit", false, ":"],
    ["an edited file", true, "echo 2 >site/a.txt"],
    ["a staged file", true, "touch b; git add b"],
    ["a new circuit", true, "touch site/web.circuit.hcl"],
    ["an excluded variables file", false, "touch a.tfvars; echo a.tfvars >>.git/info/exclude"],
    ["the files of a run", false, "echo 2 | tee terraform.tfstate saved conn3x_override.tf >web.circuit.tf"],
    ["packed branches", false, "git pack-refs --all"],
    ["a detached HEAD", false, "git checkout -q --detach"],
  ])("with %s, dirty is %s", async (_, dirty, script) => {
    sh(`${create()}; ${script}`);
    expect(await readGitStatus("site")).toEqual({ commit: sh("git rev-parse HEAD"), dirty, subject: "one" });
  });

  test("supports linked working trees and SHA-256", async () => {
    sh(
      `${create("--object-format=sha256")}; git worktree add -q other; cd other; git commit -q --allow-empty -m two`,
    );
    expect(await readGitStatus("other")).toEqual({
      commit: sh("git rev-parse other"),
      dirty: false,
      subject: "two",
    });
  });

  test("is undefined before the first commit", async () => {
    sh("git init -q .");
    expect(await readGitStatus(".")).toBeUndefined();
  });

  test.each([
    ["core.fsmonitor", `git config core.fsmonitor "touch $PWD/ran; false"`],
    ["a filter", `git config filter.x.clean "touch $PWD/ran; cat"; echo '* filter=x' >.gitattributes`],
    [
      "a hook",
      `printf '#!/bin/sh\\ntouch ran' >.git/hooks/post-index-change; chmod +x .git/hooks/post-index-change`,
    ],
    [
      "a submodule",
      `mkdir sub; (cd sub; ${create()}); git add sub 2>&1; git commit -qm two; git -C sub config core.fsmonitor "touch $PWD/ran; false"`,
    ],
  ])("does not run the program of %s, which git status runs", async (_, script) => {
    sh(`${create()}; ${script}; touch -t 202001010000 site/a.txt`);
    expect(await readGitStatus(".")).toMatchObject({ dirty: false });
    expect(existsSync("ran")).toBe(false);
    sh("git status");
    expect(existsSync("ran")).toBe(true);
  });
});

const programs = findPostgres();

describe.skipIf(programs === undefined)("the pg backend", () => {
  let server: PostgresServer;
  let witness: Client;
  beforeAll(async () => {
    server = await startPostgres(programs!);
    witness = new Client(server.connection);
    await witness.connect();
  }, 60_000);
  afterAll(async () => {
    await witness?.end();
    await server?.close();
  });
  beforeEach(async () => {
    vi.stubEnv("PG_CONN_STR", server.connection);
    await witness.query(
      "DROP SCHEMA IF EXISTS terraform_remote_state CASCADE; CREATE SCHEMA terraform_remote_state",
    );
  });
  const files = { "main.tf": 'terraform {\n backend "pg" {}\n}\n' };

  test("keeps and expires the records of each workspace separately", async () => {
    const location = await createProject(files);
    expect(await listRuns(location)).toEqual([]);
    for (const day of [1, 2]) expect(await recordRun(location, day, `web/a web${day}`)).toEqual([]);
    vi.stubEnv("TF_WORKSPACE", "blue");
    for (const day of [3, 4, 400]) await recordRun(location, day);
    expect(await listRuns(location)).toEqual([400]);
    vi.stubEnv("TF_WORKSPACE", "");
    expect(await listRuns(location, { hosts: ["web1"] })).toEqual([1]);
    const { rows } = await witness.query("SELECT DISTINCT run FROM terraform_remote_state.states_history");
    expect(rows).toHaveLength(3);
  });

  test("with skip_table_creation, uses the table from the reference", async () => {
    vi.stubEnv("PG_SKIP_TABLE_CREATION", "true");
    const location = await createProject(files);
    expect(await recordRun(location, 1)).toMatchObject([{ code: "history-write-failed" }]);
    const page = readFileSync(join(import.meta.dirname, "../../../docs/reference/formats.md"), "utf8");
    await witness.query(/```sql\n([^`]+)/.exec(page)![1]!);
    expect(await recordRun(location, 2)).toEqual([]);
    expect(await listRuns(location)).toEqual([2]);
  });

  test("a refused login causes a warning without the password", async () => {
    vi.stubEnv("PG_CONN_STR", server.connection.replace(/:[^:@]+@/, ":wrong-HUSH@"));
    const warnings = await recordRun(await createProject(files), 1);
    expect(warnings).toMatchObject([
      { severity: "warning", detail: expect.stringContaining("states_history") },
    ]);
    expect(warnings[0]!.detail).not.toContain("HUSH");
  });
});
