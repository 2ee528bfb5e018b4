/**
 * Tests a third-party kind in its own package. It is built and tested against only the packed tarball, and then used
 * with every engine.
 */
import { execFile } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { type DemoHost, startDemoHost } from "../../src/host/demo/demo-host.ts";
import { findEngines, withTitles } from "./engine.ts";
import { openWorkspace } from "./workspace.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const root = join(import.meta.dirname, "../..");
const allowed = { CONN3X_PLUGINS: "allow" };
let directory: string;
let host: DemoHost;

/** Runs a program asynchronously. A blocking call would stall the demo host, which runs in this process. */
const run = (program: string, args: readonly string[], cwd = directory, environment = {}) =>
  new Promise<{ readonly status: number; readonly text: string }>((resolve) => {
    const env = { ...process.env, ...environment };
    execFile(program, args, { cwd, env, encoding: "utf8" }, (error, stdout, stderr) =>
      resolve({ status: error === null ? 0 : Number(error.code), text: `${stdout}${stderr}` }),
    );
  });
/** Runs the CLI of the installed package. */
const conn3x = (args: readonly string[], environment = {}) =>
  run(
    process.execPath,
    [join(directory, "node_modules/conn3x/dist/conn3x.cjs"), ...args],
    directory,
    environment,
  );
const written = () => join(host.root, "profile.d/conn3x-EDITOR.sh");

beforeAll(async () => {
  host = await startDemoHost();
  mkdirSync(join(host.root, "profile.d"));
  directory = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-plugin-")));
  cpSync(join(root, "examples/plugin"), directory, { recursive: true });
  const packed = await run("npm", ["pack", "--ignore-scripts", "--pack-destination", directory], root);
  expect(packed.status, packed.text).toBe(0);
  writeFileSync(join(directory, "package.json"), '{ "private": true }\n');
  const installed = await run("npm", [
    "--cache",
    join(directory, "cache"),
    "install",
    "--offline",
    "--ignore-scripts",
    "--no-audit",
    `./conn3x-${manifest.version}.tgz`,
  ]);
  expect(installed.status, installed.text).toBe(0);
  // Links the plug-in's development dependencies: TypeScript, the Node.js types and Vitest.
  for (const name of ["typescript", "vitest", "@types"])
    symlinkSync(join(root, "node_modules", name), join(directory, "node_modules", name));
  writeFileSync(join(directory, "key"), host.privateKey, { mode: 0o600 });
  writeFileSync(
    join(directory, "main.circuit.hcl"),
    `circuit "shells" {
  hosts = {
    web1 = { address = "${host.address}", port = ${host.port}, host_key = "${host.hostKey}" }
  }

  ssh {
    user             = "${host.user}"
    private_key_file = "key"
    agent            = false
  }

  step "editor" {
    profile_variable {
      directory = "${host.root}/profile.d"
      name      = "EDITOR"
      value     = "vim"
    }
  }
}
`,
  );
});

afterAll(async () => {
  await host?.close();
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
});

test("npx conn3x demo works from the tarball", async () => {
  const { status, text } = await run("npx", [
    "--cache",
    join(directory, "cache"),
    "--offline",
    "conn3x",
    "demo",
  ]);
  expect(status, text).toBe(0);
  expect(text).toContain("the handler restarted the service");
});

test("the package has no dependencies and excludes the development tools", async () => {
  const { dependencies } = JSON.parse(
    readFileSync(join(directory, "node_modules/conn3x/package.json"), "utf8"),
  );
  expect(dependencies).toBeUndefined();
  for (const name of ["lab.cjs", "bench.cjs"])
    expect(existsSync(join(directory, "node_modules/conn3x/dist", name))).toBe(false);
  for (const program of ["conn3x-modules.pack", "provider/terraform-provider-conn3x"]) {
    const bundle = readFileSync(join(directory, "node_modules/conn3x/dist", program), "utf8");
    // The bundler wraps long strings with line continuations, at any position.
    const text = bundle.replace(/\\\n|\\\\\\n/g, "");
    expect([program, text.includes("protobufjs")]).toEqual([program, false]);
    expect(text).toContain("tfplugin6.Provider");
  }
  expect(await conn3x(["version"])).toMatchObject({
    status: 0,
    text: expect.stringContaining(`Conn3x v${manifest.version}\n`),
  });
});

test("a program can compile, plan and apply through the package's API", async () => {
  writeFileSync(
    join(directory, "program.mjs"),
    `import { compile, isComplete, openPlan, planHasChanges } from "conn3x";
const { files, diagnostics } = await compile();
const events = [];
const run = await openPlan({ events: ({ kind }) => events.push(kind) });
if (run.plan === undefined) throw new Error(JSON.stringify(run.diagnostics));
const had = planHasChanges(run.plan);
const outcome = await run.apply();
const left = await run.close();
console.log(JSON.stringify({ files: [...files.keys()], diagnostics, had, done: isComplete(outcome), left, last: events.at(-1) }));
`,
  );
  const built = await run(process.execPath, [
    join(root, "node_modules/typescript/bin/tsc"),
    "-p",
    "profile-variable",
  ]);
  expect(built, built.text).toMatchObject({ status: 0 });
  const outcome = await run(process.execPath, ["program.mjs"], directory, allowed);
  expect(outcome.status, outcome.text).toBe(0);
  expect(JSON.parse(outcome.text)).toEqual({
    files: ["main.circuit.tf", "conn3x_override.tf"],
    diagnostics: [],
    had: true,
    done: true,
    left: [],
    last: "apply_complete",
  });
  expect(readFileSync(written(), "utf8")).toBe("export EDITOR=vim\n");
});

test("the example program prints its plan and its progress", async () => {
  cpSync(join(root, "examples/program/deploy.mjs"), join(directory, "deploy.mjs"));
  writeFileSync(written(), "export EDITOR=ed\n");
  expect(await run(process.execPath, ["deploy.mjs"], directory, allowed)).toEqual({
    status: 0,
    text: `files for OpenTofu: main.circuit.tf, conn3x_override.tf
update: conn3x_profile_variable.shells__editor["web1"]
done: editor on web1
`,
  });
  expect(readFileSync(written(), "utf8")).toBe("export EDITOR=vim\n");
});

test("the example plug-in's tests pass against the package", async () => {
  const tested = await run(
    process.execPath,
    [join(root, "node_modules/vitest/vitest.mjs"), "run", "--root", "."],
    join(directory, "profile-variable"),
  );
  expect(tested.status, tested.text).toBe(0);
});

test("a misspelt setting does not compile against the package's declarations", async () => {
  const project = join(directory, "misspelt");
  cpSync(join(root, "examples/plugin/profile-variable"), project, { recursive: true });
  const source = join(project, "src/index.ts");
  writeFileSync(source, readFileSync(source, "utf8").replace("desired.name", "desired.nmae"));
  const built = await run(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", project]);
  expect(built.status).not.toBe(0);
  expect(built.text.match(/error TS.*/g)).toEqual([expect.stringContaining("'nmae' does not exist")]);
});

// `conn3x/kind` and the program are separate bundles, so each of them has its own classes.
test("a plug-in's copy of the API exchanges unknown values, scripts and errors with the program", async () => {
  const project = join(directory, "probe");
  mkdirSync(project);
  writeFileSync(join(project, "conn3x.json"), '{ "plugins": ["./probe.cjs"] }');
  writeFileSync(
    join(project, "probe.cjs"),
    `const { ResponseError, defineStep, definiteValue, notKnownYet, script, string, Unknown, warningDiagnostic } = require("conn3x/kind");
exports.kinds = [defineStep({
  name: "probe",
  description: "Reports how it receives its settings.",
  settings: {
    name: string({ required: true, identity: true, description: "Selects the result of the query." }),
    value: string({ optional: true, observed: true, description: "Any string." }),
    copy: string({ computed: true, description: "Always unknown." }),
  },
  occupies: { id: { from: ["name"], format: ({ settings }) => settings.name } },
  read: {
    query: {
      subject: ({ name }) => name,
      buildScript: () => script\`echo asked\`,
      parse: (stdout, names) =>
        names.map((name) => {
          if (name === "garbled") throw new ResponseError("has a garbled response");
          if (name === "broken") throw new Error("hush-hush");
          return name === "later" ? notKnownYet : { state: "present", facts: String(stdout).trim() };
        }),
    },
    exists: () => false,
    values: () => ({}),
  },
  plan: {
    modify: ({ diff }) => diff.setNew("copy", new Unknown()),
    check: ({ planned, known, facts }) => [
      warningDiagnostic("probe", "Probe", [facts, planned.value instanceof Unknown, typeof definiteValue(planned.value), typeof known].join(" ")),
    ],
  },
  apply: () => [],
})];
`,
  );
  const circuit = readFileSync(join(directory, "main.circuit.hcl"), "utf8");
  const login = circuit.slice(0, circuit.indexOf('  step "editor"')).replace('"key"', '"../key"');
  const program = join(directory, "node_modules/conn3x/dist/conn3x.cjs");
  const plan = (steps: string) => {
    writeFileSync(join(project, "main.circuit.hcl"), `${login}${steps}\n}\n`);
    return run(process.execPath, [program, "plan"], project, allowed);
  };

  const planned = await plan(`
  step "first" {
    probe { name = "later" }
  }
  step "second" {
    probe {
      name  = "now"
      value = step.first.copy
    }
  }`);
  expect(planned.status, planned.text).toBe(0);
  expect(planned.text).toContain("asked true undefined undefined");

  const garbled = await plan('step "only" {\n probe { name = "garbled" }\n}');
  expect(garbled.text).toContain("The probe has a garbled response.");

  const broken = await plan('step "only" {\n probe { name = "broken" }\n}');
  expect(broken.status).toBe(1);
  expect(broken.text).toMatch(/plug-in "\.\/probe\.cjs"\s+threw.*probe\.cjs:\d+/s);
  expect(broken.text).not.toMatch(/hush-hush|Internal error in Conn3x/);

  const traced = await run(process.execPath, [program, "plan"], project, { ...allowed, CONN3X_TRACE: "1" });
  expect(traced.text.match(/probe\.cjs:\d+/g)?.length).toBeGreaterThan(1);
  expect(traced.text).not.toContain("hush-hush");

  const source = join(project, "probe.cjs");
  writeFileSync(source, readFileSync(source, "utf8").replace("copy: string", "when: string"));
  expect((await plan("")).text).toMatch(/setting "when"\s+of\s+the\s+kind/);
});

test("the embedded engine detects and reverts drift if plug-ins are allowed", async () => {
  const refused = await conn3x(["plan"]);
  expect(refused).toMatchObject({ status: 1, text: expect.stringContaining("CONN3X_PLUGINS=allow") });
  expect(await conn3x(["plan", "-no-exec"], allowed)).toMatchObject({
    status: 1,
    text: expect.stringMatching(/-no-exec\s+is\s+set/),
  });
  expect(await conn3x(["validate"], allowed)).toMatchObject({ status: 0 });
  writeFileSync(written(), "export EDITOR=ed\n");
  expect(await conn3x(["plan", "-detailed-exitcode"], allowed)).toMatchObject({ status: 2 });
  const applied = await conn3x(["apply", "-auto-approve"], allowed);
  expect(applied.status, applied.text).toBe(0);
  expect(readFileSync(written(), "utf8")).toBe("export EDITOR=vim\n");
});

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("uses the plug-in's kind through the provider that it starts", async () => {
    expect(await conn3x(["compile"], allowed)).toMatchObject({ status: 0 });
    const alone = openWorkspace({
      engine,
      provider: { directory: join(directory, "node_modules/conn3x/dist/provider") },
      files: {},
      directory,
      environment: allowed,
    });
    expect(await alone.plan()).toMatchObject({ status: 0 });
    writeFileSync(written(), "export EDITOR=ed\n");
    const applied = await alone.apply();
    expect(applied, applied.stderr).toMatchObject({ status: 0 });
    expect(readFileSync(written(), "utf8")).toBe("export EDITOR=vim\n");
  });
});
