/** Tests analyzers, `lint` and `plan -diff` in the built program, using an in-process host. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { isRunning, writeProgram } from "../../../src/plugins/program/testing/fake-program.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;
let site: Site;
beforeAll(async () => {
  program = await bundleProgram();
}, 120_000);
beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site.remove());

const slow = { timeout: 120_000 };
const read = (name: string): string => readFileSync(join(site.directory, name), "utf8");

function write(name: string, text: string): void {
  mkdirSync(dirname(join(site.directory, name)), { recursive: true });
  writeFileSync(join(site.directory, name), text);
}

async function conn3x(line: string, env: Record<string, string> = {}) {
  const outcome = await program.run(line.split(" "), { cwd: site.directory, env });
  return { ...outcome, text: (outcome.stdout + outcome.stderr).replace(/\s+/g, " ") };
}

const rule = (body: string): string =>
  `export default { rules: [{ id: "r", description: "Wrong", ${body} }] };`;

test(
  "an error finding stops apply, the apply of a saved plan and destroy before the host is changed",
  slow,
  async () => {
    site.write(site.circuit.replace("0640", "0666"));
    expect((await conn3x("plan -out=saved")).status).toBe(0);
    for (const line of [
      "apply -analyzer=security saved",
      "apply -auto-approve -analyzer security -findings=a.sarif",
    ])
      expect(await conn3x(line)).toMatchObject({
        status: 1,
        text: expect.stringContaining("[security/world-writable]"),
      });
    expect(existsSync(site.path("srv/site"))).toBe(false);
    expect(JSON.parse(read("a.sarif")).runs[0].results).toMatchObject([
      { ruleId: "security/unencrypted-state" },
      { ruleId: "security/world-writable" },
      { ruleId: "security/unencrypted-state" },
    ]);

    const { text } = await conn3x("plan -analyzer=security -var=text=password=hunter2");
    expect(text).toContain("[security/plain-secret]");
    expect(text).not.toContain("hunter2");

    write("keep.yaml", "rules: [{ id: r, description: Removed, scope: removal, expression: 'false' }]");
    const allowed = 'allow_findings = { "security/world-writable" = "A test." }\nnotify =';
    site.write(
      `${site.circuit.replace("0640", "0666").replace("notify =", allowed)}analyzer "security" {}\nanalyzer "keep" { source = "keep.yaml" }\n`,
    );
    expect(await conn3x("apply -auto-approve -no-exec")).toMatchObject({ status: 0, stderr: "" });
    expect(await conn3x("destroy -auto-approve")).toMatchObject({
      status: 1,
      text: expect.stringContaining("Removed [keep/r]"),
    });
    expect(existsSync(site.path("srv/site/page"))).toBe(true);
  },
);

test("lint warns about the files that Terraform reads instead of a .tofu file", slow, async () => {
  const files = [
    ["zz_override.tf", "zz_override.tofu", ""],
    ["local/main.tf.json", "local/main.tofu.json", "{}"],
  ] as const;
  write("main.tofu", 'module "local" {\nsource = "./local"\n}\n');
  for (const [hidden, preferred, text] of files) for (const name of [hidden, preferred]) write(name, text);
  const { status, text } = await conn3x("lint -strict");
  expect(status).toBe(1);
  expect(text.match(/\S+(?= was not analyzed)/g)?.sort()).toEqual(files.map(([hidden]) => hidden).sort());
});

test("lint warns about blocks that an enforced analyzer cannot check", slow, async () => {
  const file = (name: string, more: string): string =>
    `resource "conn3x_file" "${name}" {\npath = "/${name}"\ncontent = ""\nssh = {\naddress = "a"\n}\n${more}\n}`;
  const blocks = {
    'Module "remote"': 'module "remote" {\nsource = "example.com/a/b/c"\n}',
    'Module "computed"': 'locals {\npath = "./a"\n}\nmodule "computed" {\nsource = local.path\n}',
    'Resource "conn3x_file.a"': file("a", "provider = conn3x.other"),
    'Resource "conn3x_file.b"': file("b", 'provisioner "local-exec" {\ncommand = "true"\n}'),
  };
  write("main.tf", 'module "local" {\nsource = "./local"\n}\n');
  write("local/main.tf", Object.values(blocks).join("\n"));
  expect((await conn3x("lint")).text).not.toContain("not analyzed");
  const { status, text } = await conn3x("lint -analyzer=security");
  expect(status).toBe(0);
  for (const subject of Object.keys(blocks)) expect(text).toContain(`Warning: ${subject} was not analyzed`);
});

test(
  "runs the analyzers from the documentation, and runs code analyzers only if they are trusted",
  slow,
  async () => {
    const page = readFileSync(join(import.meta.dirname, "../../../docs/guides/testing.md"), "utf8");
    const block = (language: string): string => page.split(`\`\`\`${language}\n`)[1]!.split("```")[0]!;
    write(".git/HEAD", "");
    write("my infra/house.yaml", block("yaml"));
    write("my infra/naming.ts", block("ts"));
    const circuit =
      'circuit "c" {\nhosts = { a = "a" }\nstep "s" {\nfile {\npath = "/tmp/x"\ncontent = ""\nowner = "bob"\n}\n}\n}\n';
    write(
      "my infra/a.circuit.hcl",
      `${circuit}${block("hcl")}analyzer "naming" { source = "./naming.ts" }\n`,
    );
    const lint = (...args: string[]) =>
      program.run(["-chdir=my infra", "lint", ...args], { cwd: site.directory });
    expect((await lint()).stderr).toContain("CONN3X_PLUGINS=allow");
    expect((await lint("-no-exec", "-analyzer=naming.ts")).stderr).toContain("-no-exec");
    const { status } = await lint("-findings=found.sarif", "-analyzer=naming.ts");
    const at = (startLine: number) => [
      { physicalLocation: { artifactLocation: { uri: "my%20infra/a.circuit.hcl" }, region: { startLine } } },
    ];
    expect([status, JSON.parse(read("my infra/found.sarif")).runs[0].results]).toMatchObject([
      1,
      [
        { ruleId: "naming/no-tmp", locations: at(5) },
        { ruleId: "house/known-owner", message: { text: "bob may own no files." }, locations: at(7) },
      ],
    ]);
  },
);

test("reports a failing code analyzer as an error that names the analyzer", slow, async () => {
  const faults = {
    "throws.ts": [`import { f } from "./lib/f.js";\n${rule("analyze: f")}`, "Error: no 0 (lib/f.ts:3)"],
    "syntax.ts": ["const = 1", "(syntax.ts:1)"],
    "enum.ts": ["\nenum E { a }", "(enum.ts:2)\n\nNode.js only removes types"],
    "api.ts": ['import { Analyzer } from "conn3x/analyzer";', 'only types. Import types with "import type"'],
    "type.ts": ['import { E } from "./lib/f";', `export named 'E'. Import types with "import type"`],
    "exits.mjs": [
      rule('analyze() { console.log("bye"); process.exit(0) }'),
      "status 0 before it returned a result.\n\nLast output of the analyzer:\nbye",
    ],
    "hangs.mjs": [rule("analyze() { for (;;); }"), "did not respond within 0.2 s"],
    "lies.mjs": [rule('analyze: () => [{ message: "m", address: "a.b" }]'), 'invalid "address" field'],
    "empty.cjs": ["module.exports = {}", 'non-empty "rules" list'],
  } as const;
  write(
    "lib/f.ts",
    "export type E = 0;\nexport function f(): never {\n  throw new Error(`no ${0 as E}`);\n}",
  );
  for (const [name, [text]] of Object.entries(faults)) write(name, text);
  site.write(`${site.circuit}analyzer "hangs" {\nsource = "hangs.mjs"\ntimeout = 0.2\n}\n`);
  const { status, stdout } = await conn3x(`lint -json -analyzer=${Object.keys(faults).join()}`);
  const { complete, diagnostics } = JSON.parse(stdout);
  expect([status, complete]).toEqual([1, false]);
  expect(stdout).not.toContain("ExperimentalWarning");
  for (const [name, [, detail]] of Object.entries(faults))
    expect(diagnostics).toContainEqual(
      expect.objectContaining({
        summary: expect.stringContaining(`"${name.split(".")[0]}"`),
        detail: expect.stringContaining(detail),
      }),
    );
});

test("terminates a looping analyzer and its child processes when Conn3x is killed", slow, async () => {
  const body = `analyze() {
    fs.writeFileSync("pids", JSON.stringify([process.pid, spawn("sleep", ["100"]).pid]));
    process.kill(process.ppid, "SIGKILL");
    for (const end = Date.now() + 100_000; Date.now() < end; );
  }`;
  write("loop.mjs", `import fs from "node:fs";\nimport { spawn } from "node:child_process";\n${rule(body)}`);
  expect((await conn3x("lint -analyzer=loop.mjs")).status).toBeUndefined();
  await expect
    .poll(() => JSON.parse(read("pids")).map(isRunning), { timeout: 60_000 })
    .toEqual([false, false]);
});

test(
  "passes the plan, state and settings to a code analyzer, and keeps secrets out of its input and of snapshot diffs",
  slow,
  async () => {
    expect((await conn3x("apply -auto-approve")).status).toBe(0);
    write("then.json", (await conn3x("show -json")).stdout);
    expect((await conn3x("plan -diff=then.json")).text).toContain("Compared with then.json: no differences.");
    writeFileSync(site.path("srv/site/token"), "s3cret on the host");
    writeFileSync(site.path("srv/site/other"), "# Ansible managed\n");
    const spy =
      'severity: "warning", analyze(all, { key }) { fs.writeFileSync("seen", JSON.stringify([all, process.env])); return [{ message: `${key.length} ${key}` }] }';
    write("spy.mjs", `import fs from "node:fs";\n${rule(spy)}`);
    const other = `step "other" {\nfile {\npath = "${site.path("srv/site/other")}"\ncontent = ""\n}\n}\nstep "page"`;
    site.write(
      `${site.circuit.replace('step "page"', other)}analyzer "spy" {\nsource = "spy.mjs"\nkey = sensitive("key-s3cr3t")\n}\n`,
    );
    const env = { CONN3X_PLUGINS: "allow", TF_VAR_secret: "new s3cret", TF_VAR_text: "bye" };
    const { status, text } = await conn3x(
      "plan -analyzer=reliability -findings=f.json -diff=then.json -plan-json=now.json",
      env,
    );
    expect(status).toBe(0);
    expect(text).toContain("10 (sensitive value)");
    expect(text).toContain("is written by Ansible");
    expect(text.split("Compared with then.json: ")[1]).toMatch(
      /^1 added, 2 changed, 0 removed, 2 unchanged\. \+ web \/ other on web1 ~ web \/ page on web1 .*- hello \+ bye .*~ web \/ token on web1 ~ content = \(sensitive value\) $/,
    );
    expect(JSON.parse(read("seen"))[0].prior_state.values.root_module.resources).toHaveLength(4);
    expect((text + read("seen") + read("f.json")).match(/.{0,80}s3cr[e3]t/g)).toBeNull();

    site.write(site.circuit);
    const { stdout } = await conn3x("plan -json -diff=now.json");
    expect(JSON.parse(stdout.trimEnd().split("\n").at(-1)!).snapshot_diff.differences).toEqual([
      {
        address: 'conn3x_file.web__page["web1"]',
        status: "changed",
        before: { content: "bye\n" },
        after: { content: "hello\n" },
      },
      {
        address: 'conn3x_file.web__token["web1"]',
        status: "changed",
        before: { content: "(sensitive value)" },
        after: { content: "(sensitive value)" },
      },
      { address: 'conn3x_file.web__other["web1"]', status: "removed" },
    ]);
    expect(await conn3x("plan -diff=f.json")).toMatchObject({
      status: 1,
      text: expect.stringContaining("Invalid snapshot file"),
    });
  },
);

/**
 * Returns an analyzer program that uses only the published `.proto` file and the official gRPC libraries, and no Conn3x
 * code.
 */
const analyzerProgram = (): string => `#!${process.execPath}
const load = require("node:module").createRequire(${JSON.stringify(import.meta.filename)});
const grpc = load("@grpc/grpc-js");
const proto = load("@grpc/proto-loader").loadSync(load.resolve("../../../proto/analyzer.proto"));
const server = new grpc.Server();
server.addService(proto["conn3x.analyzer.v1.Analyzer"], {
  GetRules: (_, answer) => answer(null, { rules: [
    { id: "mode", description: "Wrong mode", help: "Why." },
    { id: "count", description: "Counted", severity: "SEVERITY_WARNING", deployment: true, needsPlan: true },
  ] }),
  Analyze({ request: { json, rules } }, answer) {
    const { resources } = JSON.parse(json).planned_values.root_module;
    answer(null, { violations: [{ rule: rules.join(), message: resources.length + " by " + process.pid }] });
  },
  AnalyzeResource({ request: { json, settingsJson } }, answer) {
    const { mode } = JSON.parse(settingsJson);
    if (mode === undefined) process.exit(3);
    answer(null, { violations: JSON.parse(json).change.after.mode === mode ? [{ rule: "mode", message: "No.", path: ["mode"] }] : [] });
  },
});
server.bindAsync("unix:s", grpc.ServerCredentials.createInsecure(), () => console.log("conn3x|1|1.0.0|unix|s"));
`;

test(
  "pins an analyzer program, calls it for the deployment and for each instance, and then terminates it",
  slow,
  async () => {
    const env = { CONN3X_PLUGINS: "allow" };
    writeProgram(join(site.directory, ".conn3x/plugins/conn3x-analyzer-acme"), analyzerProgram());
    write("conn3x.json", '{ "programs": { "conn3x-analyzer-acme": {} } }');
    expect((await conn3x("lint -analyzer=acme", env)).text).toContain("is not pinned");
    expect(await conn3x("init", env)).toMatchObject({ status: 0, stderr: "" });
    expect(await conn3x("lint -analyzer=acme", env)).toMatchObject({
      status: 1,
      text: expect.stringMatching(/Failed to run analyzer "acme".*status 3/),
    });

    site.write(`${site.circuit}analyzer "acme" { mode = "0640" }\n`);
    expect((await conn3x("apply -auto-approve -findings=f.json", env)).status).toBe(1);
    const { findings } = JSON.parse(read("f.json"));
    expect(findings).toMatchObject([
      {
        rule: "acme/mode",
        severity: "error",
        path: ["mode"],
        instances: [{ address: 'conn3x_file.web__page["web1"]' }],
      },
      {
        rule: "acme/count",
        severity: "warning",
        message: expect.stringMatching(/^4 by \d+$/),
        instances: [],
      },
    ]);
    expect(isRunning(Number(findings[1].message.slice("4 by ".length)))).toBe(false);
    expect(existsSync(site.path("srv/site"))).toBe(false);
  },
);
