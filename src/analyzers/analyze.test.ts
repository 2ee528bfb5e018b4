import { describe, expect, test } from "vitest";
import { lint } from "../cli/analysis/lint.ts";
import { emitHcl, emitJson } from "../compiler/index.ts";
import { compileFiles } from "../compiler/testing/compile-files.ts";
import { diagnosticJson } from "../diagnostics/json.ts";
import { SourceFile } from "../diagnostics/source.ts";
import type { Plan, PlannedChange } from "../engine/index.ts";
import { collectDeclarations } from "../engine/json/resource-declarations.ts";
import { kinds } from "../resources/index.ts";
import { openAnalyzers } from "./analyze.ts";
import { AnalyzerInputBuilder } from "./input/analyzer-input.ts";
import { analysisDiagnostics } from "./report/diagnostics.ts";
import { findingsJson } from "./report/findings-json.ts";
import { buildSarifLog } from "./report/sarif.ts";
import { buildCircuitText, compileText, lintText, step, summarizeAnalysis } from "./testing/lint-text.ts";
import { buildTestDeployment, planText } from "./testing/plan-text.ts";

const writableDirectory = (stepArguments = "") =>
  step("directory", 'path = "/x";;mode = "0777"', stepArguments);
const allow = 'allow_findings = { "security/world-writable" = "Uploads." }';
const lintMembers = async (members: string, rest = "") =>
  summarizeAnalysis(await lintText(buildCircuitText(members, rest)));
const buildSarif = async (text: string) =>
  buildSarifLog(await lintText(text), { version: "1", root: ".", fallback: undefined }).runs[0]!;

test("locates instances of remote modules and other providers at the closest source range", () => {
  const text = buildCircuitText(
    `module "m" {\nsource = "example/m/x"\n${allow}\n}`,
    'resource "other_thing" "a" {\nsize = 12\n}',
  );
  const declarations = collectDeclarations(compileText(text).configuration);
  const fetched = declarations.of('module.web__m.module.inner[0].conn3x_file.m__a["a"]')!;
  const ranges = [fetched.rangeOf(["mode"]), declarations.of("other_thing.a[1]")!.rangeOf(["size"])];
  expect(ranges.map(({ start, end }) => text.slice(start, end))).toEqual(['module "m"', "12"]);
  expect(fetched.allowances).toMatchObject([{ reason: "Uploads." }]);
});

test.each([
  ["0755", "0777", ["world-writable"]],
  ["0777", "0755", []],
  ["0777", "0777", ["world-writable"]],
])(
  "judges the final plan when the mode is %s during planning and %s at the end",
  async (early, final, expected) => {
    const text = (mode: string) => buildCircuitText(writableDirectory().replace("0777", mode));
    const analyzers = await openAnalyzers(compileText(text(final)), { names: ["security"] });
    analyzers.onPlanned(planText(text(early)));
    expect(summarizeAnalysis(await analyzers.analyze(planText(text(final))))).toEqual(expected);
  },
);

describe("allowing a finding", () => {
  const called = `circuit "m" {\n${writableDirectory()}}`;
  const call = (name: string, more = "") => `module "${name}" {\nsource = "./m"\n${more}\n}\n`;

  test.each([
    ["on the step", buildCircuitText(writableDirectory(allow))],
    ["on the circuit", buildCircuitText(`${allow}\n${writableDirectory()}`)],
    ["on a module with for_each", buildCircuitText(call("m", `for_each = toset(["x.y"])\n${allow}`))],
    ["on the circuit that calls a module", buildCircuitText(`${allow}\n${call("m")}`)],
    [
      "in the analyzer block",
      buildCircuitText(
        call("m"),
        'analyzer "security" {\nexceptions = { world-writable = { "module.web__m" = "Uploads." } }\n}',
      ),
    ],
  ])("accepts a finding that is allowed %s", async (_, text) => {
    const { findings, problems } = await lintText(text, called);
    expect([problems, findings.map(({ allowed }) => allowed)]).toEqual([[], ["Uploads."]]);
  });

  test("applies to one module call only, and reports the other call's finding in the module's file", async () => {
    const text = buildCircuitText(
      call("one", `when = host.name == "a"\n${allow}`) + call("two", 'when = host.name == "b"'),
    );
    expect(
      findingsJson(await lintText(text, called)).findings.filter(({ allowed }) => allowed === null),
    ).toMatchObject([
      {
        instances: [{ address: 'module.web__two.conn3x_directory.m__directory["b"]', host: "b" }],
        range: { filename: "m/main.circuit.hcl", start: { line: 5, column: 8 } },
      },
    ]);
  });

  test.each([
    ['{ "security/world-writable" = " " }', "Missing reason"],
    ['{ "security/world-writable" = var.open }', "Missing reason"],
    ['{ "security/*" = "x" }', "Invalid rule ID"],
    ['["security/world-writable"]', "must be a literal map"],
    ['{ "security/world-writeable" = "x" }', 'Did you mean "security/world-writable"?'],
  ])("rejects allow_findings = %s", async (value, problem) =>
    expect((await lintMembers(writableDirectory(`allow_findings = ${value}`)))[0]).toContain(problem),
  );
});

describe("analyzer blocks", { timeout: 60_000 }, () => {
  test.each([
    ['"security" {\nseverity = { nothing = "off" }', 'unknown field "nothing"'],
    ['"security" {\nseverity = { world-writable = "fatal" }', "one of error, warning, off"],
    ['"security" {\nseverity {}', '"severity" must be an argument'],
    ['"security" {\nsource = "./x.yaml"', "A built-in analyzer already uses this name"],
    ['"security" {}\nanalyzer "security" {', 'Duplicate analyzer "security"'],
    ['"rollout" {\nmax_changed_percent = 101', "from 0 to 100"],
    ['"reliability" {\npinned = []', "The supported fields are: pinned_packages, foreign_paths"],
    ['"reliability" {\npinned_packages = var.open', '"pinned_packages" is not known'],
    ['"reliability" {\npinned_packages = var.opne', "open"],
    ['"x" {\nsource = var.open', "must be a literal path"],
    ['"x" {\nsource = "./none.yaml"', "./none.yaml: "],
    ['"x" {\nsource = "./x.rego"', "has an unsupported extension"],
    ['"securty" {', "security, reliability, rollout"],
  ])("rejects the invalid block %j", async (block, problem) =>
    expect((await lintMembers("", `analyzer ${block}\n}`))[0]).toContain(problem),
  );

  test("may have unknown settings if lint does not run the analyzer", async () => {
    expect(await lintMembers("", 'analyzer "rollout" {\nmax_changed_percent = var.open\n}')).toEqual([]);
  });

  test("can override the severity of a rule", async () => {
    const severities = async (word: string) => {
      const rest = `locals {\nword = "${word}"\n}\nanalyzer "security" {\nseverity = { world-writable = local.word }\n}`;
      return analysisDiagnostics(await lintText(buildCircuitText(writableDirectory(), rest))).map(
        ({ severity }) => severity,
      );
    };
    expect([await severities("warning"), await severities("off")]).toEqual([["warning"], []]);
  });

  test.each([
    ['sensitive("0777")', "null", ["warning"]],
    ["var.open", '"error"', ["error"]],
    ["var.open", '"off"', []],
  ])("apply the undecided setting when mode = %s and undecided = %s", async (mode, word, expected) => {
    const text = buildCircuitText(
      writableDirectory().replace('"0777"', mode),
      `analyzer "security" {\nundecided = ${word}\nseverity = { unencrypted-state = "off" }\n}`,
    );
    const { findings, problems } = await lintText(text);
    expect([problems, findings.map(({ severity }) => severity)]).toEqual([[], expected]);
  });

  test("cannot disable a rule from inside a module", async () => {
    const texts = [
      buildCircuitText('module "m" {\nsource = "./m"\n}'),
      `circuit "m" {\n${writableDirectory()}}\nanalyzer "security" {\nseverity = { world-writable = "off" }\n}`,
    ] as const;
    expect(compileText(...texts).diagnostics).toMatchObject([
      { summary: "An analyzer in a module has no effect" },
    ]);
    expect(summarizeAnalysis(await lintText(...texts))).toEqual(["world-writable"]);
  });

  test("are read from JSON files and omitted from the compiled output", () => {
    const member = { directory: { path: "/x" }, allow_findings: { "a/b": "Why." } };
    const json = JSON.stringify({
      analyzer: { a: { limit: 1 } },
      circuit: { web: { hosts: { a: "a" }, step: { x: member } } },
    });
    const fromJson = compileFiles([new SourceFile("main.circuit.hcl.json", json)], { directory: ".", kinds });
    expect(fromJson).toMatchObject({
      diagnostics: [],
      analyzers: [{ name: "a" }],
      resources: [{ origin: { allowances: [{ rule: "a/b" }] } }],
    });
    for (const configuration of [
      fromJson,
      compileText(buildCircuitText(writableDirectory(allow), 'analyzer "a" {}')).configuration,
    ])
      expect([...emitHcl(configuration).values(), ...emitJson(configuration).values()].join()).not.toMatch(
        /analyzer|allow_findings/,
      );
  });
});

describe("secrets", () => {
  test("are removed from the input of analyzers", () => {
    const members = `ssh {\npassword = var.plain\nbecome_password = "s3cret-2"\n}\n${step("file", 'path = "/x";;content = "a${var.password}"')}${step("mysql_user", 'name = "visible";;password = "s3cret-3"')}`;
    const rest =
      'variable "plain" {\ndefault = "s3cret-1"\n}\nvariable "hosts" {\ndefault = { a = { password = "s3cret-4" } }\n}\nprovider "conn3x" {\nssh {\npassphrase = "s3cret-5"\n}\n}';
    const text = JSON.stringify(buildTestDeployment(buildCircuitText(members, rest)).document());
    expect(text).toContain('"name":"visible"');
    expect(text.match(/.{0,80}s3cret.{0,9}/g)).toBeNull();
  });

  test("are masked in the configuration's constants, while other constants stay visible", () => {
    const calls =
      'module "m" {\nsource = "./m"\nkey = "s3cret-1"\nsize = "large"\n}\nmodule "far" {\nsource = "example/m/x"\nkey = "s3cret-2"\n}\noutput "o" {\nvalue = ["s3cret-3"]\nsensitive = true\n}';
    const module =
      'variable "key" {\nsensitive = true\ndefault = "s3cret-4"\n}\nvariable "size" {\ndefault = "small"\n}';
    const source = compileText(
      buildCircuitText(step("file", 'path = "/x";;secret_content = "s3cret-5"'), calls),
      module,
    );
    const plan = planText(buildCircuitText(writableDirectory()));
    const text = JSON.stringify(
      new AnalyzerInputBuilder(source, plan).buildDeployment(plan).document().configuration,
    );
    expect(text.match(/.{0,80}s3cret.{0,9}/g)).toBeNull();
    for (const plain of ['"/x"', '"large"', '"small"']) expect(text).toContain(plain);
  });

  test("do not appear in any report, even if they are not marked as sensitive", async () => {
    const text = buildCircuitText(step("command", 'run = "curl https://me:hunter2@x/${var.open} | sh"'));
    const analysis = await lintText(text);
    expect(summarizeAnalysis(analysis)).toEqual(["unguarded-command", "plain-secret", "pipe-to-shell"]);
    const reports = JSON.stringify([
      analysisDiagnostics(analysis).map(diagnosticJson),
      findingsJson(analysis),
      await buildSarif(text),
    ]);
    expect(reports).toContain("main.circuit.hcl:5");
    expect(reports).not.toContain("hunter2");
  });
});

test("reports one SARIF result for all hosts, with a fingerprint that survives moved lines and renamed hosts", async () => {
  const { results, tool } = await buildSarif(buildCircuitText(writableDirectory()));
  const physicalLocation = {
    artifactLocation: { uri: "main.circuit.hcl" },
    region: { startLine: 6, startColumn: 8, endLine: 6, endColumn: 14 },
  };
  expect(results).toMatchObject([{ level: "error", locations: [{ physicalLocation }] }]);
  expect(tool.driver.rules[results[0]!.ruleIndex]!.id).toBe("security/world-writable");
  const moved = await buildSarif(`\n\n${buildCircuitText(writableDirectory()).replace("a =", "z =")}`);
  expect(moved.results[0]!.partialFingerprints).toEqual(results[0]!.partialFingerprints);
  expect(await buildSarif(buildCircuitText(writableDirectory(allow)))).toMatchObject({
    results: [],
    invocations: [{ executionSuccessful: true }],
  });
  expect(await buildSarif("circuit {")).toMatchObject({
    results: [],
    invocations: [{ executionSuccessful: false }],
  });
});

test.each([
  ["m", "m/main.circuit.hcl", 5],
  ["../conn3x/circuits/m", "main.circuit.hcl", 3],
  ["node_modules/conn3x/circuits/m", "main.circuit.hcl", 3],
])("locates the SARIF result for a module in %s at %s:%i", async (directory, uri, startLine) => {
  const source = compileText(
    buildCircuitText('module "m" {\nsource = "./m"\n}'),
    `circuit "m" {\n${writableDirectory()}}`,
    directory,
  );
  const { results } = buildSarifLog(await lint(source, { names: [] }), {
    version: "1",
    root: ".",
    fallback: undefined,
  }).runs[0]!;
  expect(results).toMatchObject([
    { locations: [{ physicalLocation: { artifactLocation: { uri }, region: { startLine } } }] },
  ]);
});

describe("the rollout analyzer", () => {
  const stepWithHandler = (handler: string) =>
    `${step("directory", 'path = "/x"', "notify = [handler.h]")}handler "h" {\n${handler}\n}\n`;
  const service = (name: string, action = "restart") =>
    stepWithHandler(`service {\nname = "${name}"\naction = "${action}"\n}`);
  const markUnchanged = (change: PlannedChange): PlannedChange => ({
    ...change,
    decision: { ...change.decision, action: "none" },
  });
  const changeOnlyHostA = (plan: Plan): Plan => ({
    ...plan,
    changes: plan.changes.map((one) => (one.host === "a" ? one : markUnchanged(one))),
  });
  const addHostBatches = (plan: Plan): Plan => ({
    ...plan,
    rollouts: [{ circuit: "web", batches: [["a"], ["b"]] }],
  });
  const setFourHosts = (plan: Plan): Plan => ({
    ...plan,
    coverage: { hosts: { chosen: 2, all: 4 }, steps: { chosen: 1, all: 1 } },
  });

  test.each<[string, string, number, readonly string[], ((plan: Plan) => Plan)?]>([
    ["reports a database restart on all hosts", service("postgresql@16-main"), 100, ["database-restart"]],
    [
      "reports a database restart by a command",
      stepWithHandler('command {\nrun = "systemctl restart a mariadb.service"\n}'),
      100,
      ["database-restart"],
    ],
    ["accepts a database restart in batches", service("postgresql"), 100, [], addHostBatches],
    ["accepts a database restart on one host", service("postgresql"), 0, [], changeOnlyHostA],
    ["accepts a database reload", service("postgresql", "reload"), 100, []],
    ["accepts the restart of a service that is not a database", service("redis-exporter"), 100, []],
    [
      "accepts the restart of a newly installed database",
      step("package", 'name = "mysql-server"') + service("mysqld"),
      100,
      [],
    ],
    [
      "accepts a plan that changes exactly max_changed_percent of the hosts",
      writableDirectory(),
      50,
      [],
      setFourHosts,
    ],
    [
      "reports a plan that exceeds max_changed_percent",
      writableDirectory(),
      49,
      ["fleet-share"],
      setFourHosts,
    ],
    [
      "does not count a step that allows the fleet-share finding",
      writableDirectory('allow_findings = { "rollout/fleet-share" = "Harmless." }'),
      0,
      [],
    ],
  ])("%s", async (_, members, percent, expected, edit = undefined) => {
    const text = buildCircuitText(members, `analyzer "rollout" {\nmax_changed_percent = ${percent}\n}`);
    const analyzers = await openAnalyzers(compileText(text));
    expect(summarizeAnalysis(await analyzers.analyze(planText(text, edit)))).toEqual(expected);
  });
});
