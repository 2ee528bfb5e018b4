/**
 * Runs the shell commands of the workflow in `docs/guides/ci.md`, each job in an empty workspace with an empty home
 * directory. The test stands in for the runner, `actions/checkout` and `gh`. It evaluates no triggers or conditions.
 */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { findPostgres, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { formatText } from "../../../src/lang/hcl/format/format.ts";
import type { Outcome } from "../../support/program.ts";
import { step, useCheckout } from "./checkout.ts";
import { followPage } from "./follow-page.ts";

interface WorkflowStep {
  readonly uses?: string;
  readonly with?: { readonly path?: string; readonly ref?: string; readonly "fetch-depth"?: number };
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const postgres = findPostgres();
const { add, circuit, host, path, program, run } = useCheckout();

const git = (...args: readonly string[]): string =>
  execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@example.com", ...args], {
    cwd: path("."),
    encoding: "utf8",
    env: { PATH: process.env.PATH },
  }).trim();

/** Commits a circuit that writes `content` to the host's `motd`, and returns the commit. */
function commitMotd(content: string): string {
  const motd = step("file", `path = "${host().root}/motd"`, `content = "${content}"`);
  add({ "main.circuit.hcl": formatText(circuit(motd, "")) });
  git("add", ".");
  git("commit", "-qm", content);
  return git("rev-parse", "HEAD");
}

/**
 * Runs a job until a step fails, and returns the outcome of its last command.
 *
 * @param context the values of the workflow's expressions, and `github.sha` for a checkout without a `ref`
 */
async function runJob(name: string, context: Readonly<Record<string, string>>): Promise<Outcome> {
  const runner = mkdtempSync(path("../outside/runner-"));
  const [workspace, home, temporary, tools] = ["work", "home", "temp", "tools"].map((one) => {
    mkdirSync(join(runner, one));
    return join(runner, one);
  }) as [string, string, string, string];
  writeFileSync(join(tools, "gh"), '#!/bin/sh\necho "$1 $2 $3 $4"; cat "$5"\n', { mode: 0o700 });
  const pathFile = join(runner, "path");
  writeFileSync(pathFile, `${tools}\n`);
  const expand = (text: string): string =>
    text.replace(/\$\{\{ (\S+) \}\}/g, (_, key: string) => context[key] ?? expect.fail(`${key} is not set.`));

  const { jobs } = parse(readFileSync(path(".github/workflows/conn3x.yml"), "utf8"));
  let outcome: Outcome | undefined;
  for (const { uses, with: inputs = {}, run: script, env = {} } of jobs[name].steps as WorkflowStep[]) {
    if (script === undefined) {
      expect(uses).toMatch(/^actions\/checkout@/);
      const target = join(workspace, inputs.path ?? ".");
      const commit = expand(inputs.ref ?? context["github.sha"]!);
      git("init", "-q", target);
      git(
        "-C",
        target,
        "fetch",
        "-q",
        ...(inputs["fetch-depth"] === 0 ? [] : ["--depth=1"]),
        path("."),
        commit,
      );
      git("-C", target, "checkout", "-q", commit);
      continue;
    }
    outcome = await program().spawn("bash", ["-ec", script], {
      cwd: workspace,
      env: {
        CI: "true",
        HOME: home,
        RUNNER_TEMP: temporary,
        GITHUB_PATH: pathFile,
        PATH: readFileSync(pathFile, "utf8").replaceAll("\n", delimiter) + process.env.PATH,
        ...Object.fromEntries(Object.entries(env).map(([key, value]) => [key, expand(value)])),
      },
    });
    if (outcome.status !== 0) break;
  }
  return outcome!;
}

test.skipIf(postgres === undefined)(
  "the workflow plans a pull request, applies it after the merge, and refuses an older commit",
  { timeout: 300_000 },
  async () => {
    const database = await startPostgres(postgres!);
    onTestFinished(() => database.close());
    // Conn3x finds ~/.ssh through the passwd entry, which on a runner has the same directory as $HOME.
    const passwd = `const os = require("os"), user = os.userInfo();
      os.userInfo = () => ({ ...user, homedir: process.env.HOME });`;
    const executable = `#!/bin/sh
      exec "${process.execPath}" -r "${path("../outside/passwd.cjs")}" "${program().file}" "$@"\n`;
    add({ "../outside/conn3x": executable, "../outside/passwd.cjs": passwd });
    const settings = {
      "vars.CONN3X_URL": pathToFileURL(path("../outside/conn3x")).href,
      "vars.CONN3X_SHA256": hash("sha256", executable),
      "vars.KNOWN_HOSTS": `[${host().address}]:${host().port} ${host().hostKey}`,
      "secrets.SSH_KEY": host().privateKey,
      "secrets.PG_CONN_STR": database.connection,
      "github.actor": "alice",
      "github.token": "token",
      "github.event.pull_request.html_url": "https://git.example.org/pull/1",
    };
    const plan = (base: string, head: string) =>
      runJob("plan", { ...settings, "github.sha": base, "github.event.pull_request.head.sha": head });
    const apply = (commit: string, overrides = {}) =>
      runJob("apply", { ...settings, "github.sha": commit, ...overrides });
    const succeeds = (pattern: RegExp) => ({ status: 0, stdout: expect.stringMatching(pattern), stderr: "" });
    const readMotd = (): string => readFileSync(join(host().root, "motd"), "utf8");

    await followPage("guides/ci.md", { directory: path("."), ours: (text) => text, run: async () => "" });
    git("init", "-q");
    const [first, second] = [commitMotd("before"), commitMotd("after")];

    expect(await plan(first, second)).toMatchObject(succeeds(/1 to create/));
    expect(await apply(first, { "vars.CONN3X_SHA256": "0".repeat(64) })).toMatchObject({
      status: 1,
      stdout: expect.stringContaining("FAILED"),
    });
    expect(await apply(first)).toMatchObject(succeeds(/Apply complete/));
    expect(await plan(first, second)).toMatchObject(
      succeeds(/^pr comment https:\S+\/pull\/1 --body-file\n.*before.*after/s),
    );
    expect(readMotd()).toBe("before");
    expect(await apply(second)).toMatchObject(succeeds(/Apply complete/));
    expect(readMotd()).toBe("after");
    expect(await apply(first)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("-allow-outdated"),
    });
    expect(readMotd()).toBe("after");

    const backend = { PG_CONN_STR: database.connection };
    await run(["init"], backend);
    expect(JSON.parse((await run(["history", "show", "latest", "-json"], backend)).output)).toMatchObject({
      approver: "alice",
      git: { commit: second, dirty: false },
    });
  },
);
