/** Tests that commands are recorded, and runs the history commands of `docs/guides/drift-and-history.md`. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, userInfo } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { openPlan } from "../../../src/sdk/api/open-plan.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { followPage, type PageEnvironment } from "./follow-page.ts";
import { openSite, type Site } from "./site.ts";

vi.setConfig({ testTimeout: 180_000 });

let program: Program;
let site: Site;
beforeAll(async () => {
  program = await bundleProgram();
}, 180_000);
beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site.remove());

const conn3x = (...args: string[]) => program.run(args, { cwd: site.directory });
const showLatest = async () => JSON.parse((await conn3x("history", "show", "latest", "-json")).stdout);
const listResults = ({ changes }: { changes: readonly Record<string, string>[] }) =>
  changes.map(({ step, host, action, result }) => `${step} ${host} ${action} ${result}`);
const historyDirectory = (): string => join(site.directory, "terraform.tfstate.history");
const readHistory = (): string =>
  listFilesBelow(historyDirectory())
    .map((name) => readFileSync(join(historyDirectory(), name), "utf8"))
    .join("");

/** Inserts a command step before the step `token`. */
const addCommand = (run: string): void =>
  site.write(
    site.circuit.replace(
      '  step "token"',
      (token) => `step "job" {\n command {\n run = "${run}"\n }\n}\n${token}`,
    ),
  );

test("the history commands in the guide print the documented output", async () => {
  const host = await startDemoHost({ units: ["shop.service"] });
  onTestFinished(() => host.close());
  const directory = join(site.directory, "guide");
  mkdirSync(directory);
  const login = `port = ${host.port}\n user = "${host.user}"\n host_key = "${host.hostKey}"\n private_key = ${JSON.stringify(host.privateKey)}\n agent = false`;
  writeFileSync(join(directory, "login.tf"), `provider "conn3x" {\n ssh {\n ${login}\n }\n}\n`);
  const normalize = (text: string): string =>
    text
      .replace(/\b(?:[0-9a-f]{7}|[0-9a-f]{12}|[0-9a-f]{40})\b/g, "HASH")
      .replace(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, "TIME");
  const commit =
    "git init -q .; git add *.hcl *.tf; git -c user.name=a -c user.email=a@b commit -qm 'Tune the workers' --allow-empty";
  let newest = "";
  const reader: PageEnvironment = {
    directory,
    ours: (text) =>
      normalize(text.replaceAll("alice", userInfo().username))
        .replace("laptop", hostname())
        // The demo host is one machine, and has no sudo.
        .replace(/"192\.0\.2\.5".*? }/, `"${host.address}" }`)
        .replace(/^ {2}ssh \{.*?\}/ms, "")
        .replace(/\/(etc|var\/log)\//g, `${host.root}/etc/`),
    async run(args) {
      if (args[0] === "apply") execFileSync("sh", ["-ec", commit], { cwd: directory });
      const given = args.map((argument) => (argument === "3f9a1c" ? newest.slice(0, 6) : argument));
      const { status, stdout, stderr } = await program.run(given, { cwd: directory });
      expect(status, stdout + stderr).toBe(0);
      newest = /^[0-9a-f]{12}/m.exec(stdout)?.[0] ?? newest;
      return normalize(stdout);
    },
  };
  const follow = (section: string) => followPage("guides/drift-and-history.md", { ...reader, section });
  expect([await follow("Example configuration"), await follow("Review the history")]).toEqual([1, 4]);
  expect(await reader.run(["history"])).toMatch(
    /^ID .*\n(HASH .* apply +succeeded +1 +2 +HASH +(OPS-17|Tune the workers)\n){2}$/,
  );
  expect(await reader.run(["history", "show", "latest", "-format=html"])).toMatch(/^<!doctype html>/);
  expect(JSON.parse(await reader.run(["history", "-json"])).runs).toHaveLength(2);
});

test("a failed run records each result and the approver, but no value and no output", async () => {
  addCommand("echo printed-HUSH; exit 3");
  const args = ["apply", "-var", "secret=one-HUSH", "--var=text=two-HUSH", "-reason=OPS-1 one-HUSH"];
  const { status } = await program.run(args, { cwd: site.directory, input: "yes\n" });
  expect(status).toBe(1);
  const run = await showLatest();
  expect(run).toMatchObject({ status: "failed", approval: "prompt", approver: userInfo().username });
  expect(run.reason).toBe("OPS-1 (sensitive value)");
  expect(run.command).toEqual([
    "apply",
    "-var=secret=(hidden)",
    "-var=text=(hidden)",
    `-reason=${run.reason}`,
  ]);
  expect(listResults(run)).toEqual([
    "web/site web1 create succeeded",
    "web/page web1 create succeeded",
    "web/job web1 run failed",
    "web/token web1 create skipped",
    "web/restart web1 run skipped",
  ]);
  expect(run.changes[2].error).toContain("exit status 3");
  expect((await program.run(["history"], { cwd: site.directory })).stdout).toMatch(/ failed +1 +3 /);
  expect(readHistory()).not.toContain("HUSH");
});

test.each([
  ["SIGKILL", "incomplete", ["unknown", "unknown"]],
  ["SIGINT", "interrupted", ["succeeded", "skipped"]],
] as const)("after %s, the run is %s and shows the finished changes", async (signal, status, results) => {
  addCommand(`while [ -d ${site.path("srv")} ] && [ ! -e ${site.path("go")} ]; do sleep 0.1; done`);
  const child = spawn(process.execPath, [program.file, "apply", "-auto-approve"], { cwd: site.directory });
  const exited = once(child, "exit");
  onTestFinished(() => void child.kill("SIGKILL"));
  await vi.waitFor(() => expect(readHistory()).toContain('"succeeded":2'), {
    timeout: 120_000,
    interval: 100,
  });
  const noticed = Promise.race([exited, once(child.stderr, "data"), once(child.stdout, "data")]);
  child.kill(signal);
  await noticed;
  writeFileSync(site.path("go"), "");
  await exited;
  const run = await showLatest();
  expect(run.status).toBe(status);
  expect(listResults(run).slice(1, 4)).toEqual([
    "web/page web1 create succeeded",
    `web/job web1 run ${results[0]}`,
    `web/token web1 create ${results[1]}`,
  ]);
});

test("records saved plans, state commands, ad hoc commands and destroy, but no run without changes", async () => {
  const token = 'conn3x_file.web__token["web1"]';
  const commands = [
    ["plan", "-out=saved"],
    ["apply", "-reason=OPS-2", "saved"],
    ["apply", "-auto-approve"],
    ["state", "rm", "-dry-run", token],
    ["state", "rm", token],
    ["import", token, `web/web1:${site.path("srv/site/token")}`],
    ["run", "--", "echo", "password-HUSH"],
    ["destroy", "-auto-approve"],
  ];
  for (const args of commands) {
    const { status, stderr } = await program.run(args, {
      cwd: site.directory,
      env: { CONN3X_APPROVER: "bob" },
    });
    expect(status, stderr).toBe(0);
  }
  const { runs } = JSON.parse((await conn3x("history", "-json", "-host=web1")).stdout);
  expect(runs).toMatchObject([
    { operation: "destroy", approval: "auto-approve" },
    { operation: "run", command: ["run", "--", "echo", "(hidden)"], results: { succeeded: 1 } },
    { operation: "import" },
    { operation: "state rm" },
    { operation: "apply", approval: "saved-plan", approver: "bob", reason: "OPS-2" },
  ]);
  expect(readHistory()).not.toContain("HUSH");
});

test("records the commands that the API's adopt option does not run", async () => {
  const [file, marker] = [join(site.directory, "settings"), join(site.directory, "seeded")];
  writeFileSync(file, "x");
  site.write(`circuit "web" {
    hosts = { web1 = "web1" }
    ssh { transport = "local" }
    step "settings" {
      file {
        path    = "${file}"
        content = "x"
      }
    }
    step "seed" {
      command { run = "touch ${marker}" }
    }
  }`);
  const before = process.cwd();
  process.chdir(site.directory);
  onTestFinished(() => process.chdir(before));
  const opened = await openPlan({ adopt: true });
  await opened.apply().finally(opened.close);
  expect(existsSync(marker)).toBe(false);
  expect(listResults(await showLatest())).toEqual([
    "web/settings web1 adopt succeeded",
    "web/seed web1 adopt succeeded",
  ]);
});

test("records an apply through the API, and escapes a tampered record in every format", async () => {
  const before = process.cwd();
  process.chdir(site.directory);
  try {
    const opened = await openPlan();
    await opened.apply().finally(opened.close);
  } finally {
    process.chdir(before);
  }
  expect(await showLatest()).toMatchObject({ approval: "api", results: { succeeded: 4 } });
  for (const name of listFilesBelow(historyDirectory())) {
    const path = join(historyDirectory(), name);
    const text = readFileSync(path, "utf8");
    writeFileSync(path, text.replace(/"(user|step|result|operation)":"/g, "$&<script>\\u001b[2J\\n"));
  }
  const [html, text] = await Promise.all([
    conn3x("history", "show", "latest", "-format=html"),
    conn3x("history", "show", "latest"),
  ]);
  expect(html.stdout).toContain("&#60;script&#62;");
  expect(html.stdout).not.toContain("<script");
  expect(text.stdout).toMatch(/^<script>.*web\/page +web1/m);
  expect(html.stdout + text.stdout).not.toContain("\u001b");
});

test("lists the changes of several runs by period, host, step and path", async () => {
  const hidden = `step "hidden" {\n file {\n path = "${site.path("srv")}/\${sensitive("x-HUSH")}"\n content = ""\n }\n}\n`;
  site.write(site.circuit.replace('  step "token"', (token) => hidden + token));
  await conn3x("apply", "-auto-approve");
  await conn3x("apply", "-auto-approve", "-var=text=other");
  await conn3x("drift");
  const list = async (...args: string[]) =>
    JSON.parse((await conn3x("history", "changes", "-json", ...args)).stdout).runs.map(listResults);
  const page = [["web/page web1 update succeeded"], ["web/page web1 create succeeded"]];
  expect((await list()).map((changes: string[]) => changes.length)).toEqual([2, 5]);
  expect(await list("-step=page", "-host=web1", "-since=1h")).toEqual(page);
  expect((await list(`-path=${site.path("srv/site")}/`))[0]).toEqual(page[0]);
  expect(await list(`-path=${site.path("srv/site/token")}`)).toEqual([["web/token web1 create succeeded"]]);
  for (const filter of [`-path=${site.path("srv/sit")}`, "-host=web2", "-until=1h"])
    expect(await list(filter)).toEqual([]);
  expect(readHistory()).not.toContain("HUSH");

  // Earlier versions recorded no paths.
  for (const name of listFilesBelow(historyDirectory())) {
    const path = join(historyDirectory(), name);
    writeFileSync(path, readFileSync(path, "utf8").replace(/,"paths":\[.*?\]/g, ""));
  }
  expect(await list("-step=page")).toEqual(page);
  expect((await conn3x("history", "changes", "-path=/")).stderr).toContain("-path skipped 2 runs");
});

test("reports an unknown and an ambiguous run ID", async () => {
  mkdirSync(historyDirectory());
  for (const id of ["ab1111111111", "ab2222222222"])
    writeFileSync(join(historyDirectory(), `20270101T000000000Z-${id}.summary.json`), "{");
  const outcomes = await Promise.all(["c", "ab", "ab1"].map((id) => conn3x("history", "show", id)));
  expect(outcomes.map(({ status, stderr }) => [status, /Error: (.*)/.exec(stderr)?.[1]])).toEqual([
    [1, "Run not found"],
    [1, "Ambiguous run ID"],
    [1, "Unreadable history record"],
  ]);
});

test("an unwritable history is a warning, and -no-exec keeps a configured directory inside the configuration", async () => {
  writeFileSync(
    join(site.directory, "conn3x.json"),
    JSON.stringify({ history: { directory: site.path("out") } }),
  );
  const { status, stdout } = await conn3x("apply", "-auto-approve", "-no-exec");
  expect([status, stdout]).toEqual([0, expect.stringContaining("Warning: Failed to record the run")]);
  expect(listFilesBelow(site.host.root).filter((name) => name.startsWith("out"))).toEqual([]);

  // The history of a state that the user names is allowed, like the state itself.
  rmSync(join(site.directory, "conn3x.json"));
  await conn3x("apply", "-auto-approve", "-no-exec", `-state=${site.path("state")}`);
  expect(listFilesBelow(site.path("state.history"))).toHaveLength(4);
});
