/** A run that selects part of the configuration must need only the secrets of that part. */
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import { createProvider, type Provider } from "../../../src/core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { detectDrift } from "../../../src/engine/embedded/detect-drift.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { selectHosts } from "../../../src/engine/inspect/hosts.ts";
import type { RunFilterOptions } from "../../../src/engine/select/selection-options.ts";
import { memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep } from "../../../src/engine/testing/memory-project.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";
import { kinds } from "../../../src/resources/index.ts";
import { getFields } from "../../../src/values/nested-values.ts";
import { objectValue, stringValue } from "../../../src/values/value.ts";

afterEach(() => vi.unstubAllEnvs());

const store = `ephemeral "conn3x_age" "open" { path = "open" }
ephemeral "conn3x_age" "locked" { path = "locked" }
ephemeral "conn3x_age" "derived" { path = ephemeral.conn3x_age.locked.content }
ephemeral "conn3x_age" "each" {
  for_each = { a = "locked", b = "open" }
  path     = each.value
}
`;
/** A full run evaluates every local value, so this one is declared only where it is used. */
const sopsLocal = 'locals {\nsops = provider::conn3x::sops("secrets.yaml")\n}\n';
const readable = "ephemeral.conn3x_age.open.content";
const locked = "ephemeral.conn3x_age.locked.content";
const unreadable = [
  { secret: locked, error: "Locked" },
  { secret: "ephemeral.conn3x_age.derived.content", error: "Locked" },
  { secret: "local.sops.db.password", error: "secrets.yaml" },
];

/** Creates a project without an age key, in which only the ephemeral resources with the path `open` can be opened. */
function createProject(usesLocalHost = false) {
  const project = memoryProject(["a", "b"]);
  const { directory } = project;
  for (const host of project.hosts.values()) host.password = "password";
  copyFileSync(
    join(import.meta.dirname, "../../fixtures/sops/secrets.yaml"),
    join(directory, "secrets.yaml"),
  );
  for (const name of ["HOME", "XDG_CONFIG_HOME"]) vi.stubEnv(name, directory);
  for (const name of ["SOPS_AGE_KEY", "SOPS_AGE_KEY_FILE"]) vi.stubEnv(name, undefined);
  const opened: string[] = [];
  const open: NonNullable<Provider["ephemeral"]>["open"] = async (_type, config) => {
    const fields = getFields(config)!;
    opened.push(fields.get("path")!.data as string);
    if (opened.at(-1) !== "open")
      return { diagnostics: [errorDiagnostic("decryption-failed", "Locked", "")] };
    const result = objectValue(new Map([...fields, ["content", stringValue("password")]]));
    return { opened: { result, handle: "" }, diagnostics: [] };
  };
  const load = async (text: string) => {
    project.write(store + (text.includes("local.sops") ? sopsLocal : "") + text);
    const provider = usesLocalHost ? createProvider({ sessions: createSessionPool() }) : project.provider();
    onTestFinished(() => provider.close());
    return {
      configuration: await loadConfiguration(directory, { kinds: usesLocalHost ? kinds : memoryKinds }),
      provider: { ...provider, ephemeral: { ...provider.ephemeral!, open } },
      variables: [],
      statePath: join(directory, "terraform.tfstate"),
      events: () => undefined,
    };
  };
  const listErrors = (diagnostics: readonly Diagnostic[]) =>
    diagnostics.filter(({ severity }) => severity === "error").map((one) => `${one.summary} ${one.detail}`);
  return {
    ...project,
    opened,
    load,
    async apply(text: string, filters: RunFilterOptions = {}) {
      const settings = { mode: "normal", refresh: true, lockTimeout: 0, parallelism: 4 } as const;
      const run = await startRun({ ...(await load(text)), ...settings, ...filters });
      const outcome = run.plan && (await run.apply());
      await run.close();
      if (outcome !== undefined) expect(outcome.diagnostics).toEqual([]);
      return listErrors(run.diagnostics);
    },
    drift: async (text: string, filters: RunFilterOptions) =>
      listErrors((await detectDrift({ ...(await load(text)), ...filters })).diagnostics),
  };
}

const circuit = (name: string, password: string, steps: string, hosts = `${name} = "${name}"`) =>
  `circuit "${name}" {\nhosts = { ${hosts} }\nssh {\npassword = ${password}\n}\n${steps}}\n`;
const step = (name: string, content = '"old"', more = "") => thingStep(name, more, content);

describe.each(unreadable)("if the password $secret cannot be read", ({ secret, error }) => {
  const before = circuit("a", readable, step("x") + step("removed")) + circuit("b", readable, step("y"));
  const changed = (content: string) =>
    circuit("a", secret, step("x")) + circuit("b", readable, step("y", content, 'tags = ["t"]'));
  const failure = [expect.stringContaining(error)];

  test.each<[RunFilterOptions, boolean]>([
    [{ circuit: ["b"] }, false],
    [{ step: ["y"] }, false],
    [{ limit: ["b"] }, false],
    [{ tags: ["t"] }, false],
    [{ target: ["conn3x_thing.b__y"] }, false],
    [{ circuit: ["a"] }, true],
    [{ step: ["removed"] }, true],
    [{}, true],
  ])("a run with %j fails: %s", async (filters, fails) => {
    const project = createProject();
    expect(await project.apply(before)).toEqual([]);
    expect(await project.drift(changed('"new"'), filters)).toEqual(fails ? failure : []);
    expect(await project.apply(changed('"new"'), filters)).toEqual(fails ? failure : []);
    expect(project.hosts.get("b")!.things.get("y")).toBe(fails ? "old" : "new");
    expect(project.hosts.get("a")!.things.has("removed")).toBe(true);
  });

  test("a run that selects both circuits fails before it reads a host", async () => {
    const project = createProject();
    expect(await project.apply(changed('"new"'), { circuit: ["a", "b"] })).toEqual(failure);
    expect(project.reads).toEqual([]);
  });

  test("a step that reads the facts of that host fails", async () => {
    const text = changed('circuit.a.hosts["a"].facts.hostname');
    expect(await createProject().apply(text, { circuit: ["b"] })).toEqual(failure);
  });

  test.each([
    ["own", false],
    ["delegated", true],
    ["secret", true],
    ["x", true],
  ])("selecting the step %s fails: %s", async (name, fails) => {
    const steps =
      step("own") +
      step("delegated", '"old"', 'run_on = circuit.a.hosts["a"]') +
      step("secret", '"old"', `ssh {\npassword = ${secret}\n}`);
    const text = circuit("a", secret, step("x")) + circuit("b", readable, steps);
    expect(await createProject().apply(text, { step: [name] })).toEqual(fails ? failure : []);
  });
});

const perHost = circuit("web", "ephemeral.conn3x_age.each[host.name].content", step("x"), 'a = "a", b = "b"');

test.each([
  ["a", ["Locked "]],
  ["b", []],
])("needs only the instance of an ephemeral resource that host %s uses", async (host, errors) => {
  expect(await createProject().apply(perHost, { limit: [host] })).toEqual(errors);
});

test.each([
  {
    text: circuit("a", locked, step("x")) + circuit("b", readable, step("y")),
    host: "b",
    opened: ["open"],
    errors: [],
  },
  {
    text: circuit("a", locked, step("x")) + circuit("b", readable, step("y")),
    host: "a",
    opened: ["locked"],
    errors: ["Locked"],
  },
  { text: perHost, host: "b", opened: ["locked", "open"], errors: [] },
  { text: perHost, host: "a", opened: ["locked", "open"], errors: ["Locked"] },
])("selecting host $host for a command opens $opened", async ({ text, host, opened, errors }) => {
  const project = createProject();
  const { hosts, diagnostics } = await selectHosts(await project.load(text), {
    circuits: [],
    limits: [host],
  });
  expect(diagnostics.map(({ summary }) => summary)).toEqual(errors);
  expect(hosts.map((one) => "login" in one && one.login.password)).toEqual(
    errors.length > 0 ? [] : ["password"],
  );
  expect(project.opened).toEqual(opened);
});

const customStep = (directory: string, name: string, token: string) => `step "${name}" {
  custom {
    name   = "${name}"
    cwd    = "${directory}"
    want   = "on"
    read   = "cat ${name}"
    update = "cat >${name}"
    delete = "rm ${name}"
    secret_environment = { TOKEN = ${token} }
  }
}
`;
const local = (steps: string) =>
  `circuit "c" {\nhosts = { h = "h" }\nssh {\ntransport = "local"\n}\n${steps}}\n`;
const sops = 'provider::conn3x::sops("secrets.yaml").db.password';
const directCalls = [
  { secret: sops, error: "no age key" },
  { secret: `"\${host.name}\${${sops}}"`, error: "no age key" },
  { secret: 'provider::conn3x::age("absent.age")', error: "absent.age" },
];

test.each([...unreadable, ...directCalls, { secret: `"\${host.name}\${${locked}}"`, error: "Locked" }])(
  "needs the credential $secret only for its step or a deletion",
  async ({ secret, error }) => {
    const project = createProject(true);
    const custom = (name: string, token: string) => customStep(project.directory, name, token);
    const other = custom("other", '"another"');
    const first = secret.includes("host.name") ? '"${host.name}password"' : readable;
    expect(await project.apply(local(custom("x", first) + custom("removed", first) + other))).toEqual([]);
    const text = local(custom("x", secret) + other);
    const failure = [expect.stringContaining(error)];
    expect(await project.drift(text, { step: ["other"] })).toEqual([]);
    expect(await project.apply(text, { step: ["other"] })).toEqual([]);
    expect(await project.drift(text, {})).toEqual(failure);
    expect(await project.apply(text)).toEqual(failure);
    expect(await project.drift(text, { step: ["x"] })).toEqual(failure);
    expect(await project.apply(text, { step: ["x"] })).toEqual(failure);
    expect(await project.apply(text, { step: ["removed"] })).toEqual(failure);
    expect(existsSync(join(project.directory, "removed"))).toBe(true);
  },
);

test("reports a failed decryption in a module's argument only for the step that uses it", async () => {
  const project = createProject(true);
  const { directory } = project;
  const steps = customStep(directory, "x", "var.x") + customStep(directory, "y", "var.y");
  mkdirSync(join(directory, "m"));
  writeFileSync(
    join(directory, "m/m.circuit.hcl"),
    `variable "x" {}\nvariable "y" {}\ncircuit "m" {\n${steps}}\n`,
  );
  const call = (x: string) => local(`module "m" {\nsource = "./m"\nx = ${x}\ny = "another"\n}\n`);
  expect(await project.apply(call('"password"'))).toEqual([]);
  expect(await project.drift(call(sops), { step: ["m/y"] })).toEqual([]);
  expect((await detectDrift(await project.load(call(sops)))).diagnostics).toMatchObject([
    { severity: "error", detail: expect.stringContaining("no age key") },
  ]);
});

test("uses the fallback of the configuration's own try for a credential", async () => {
  const project = createProject(true);
  const text = local(customStep(project.directory, "x", `try(${sops}, "fallback")`));
  expect(await project.apply(text)).toEqual([]);
  expect((await detectDrift(await project.load(text))).diagnostics).toEqual([]);
});
