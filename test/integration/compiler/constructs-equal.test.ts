/**
 * Tests that equivalent definitions in HCL and TypeScript compile to the same resources. The repository's circuits are
 * converted to construct calls automatically, so new examples are covered without changes to this file.
 */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { literalString } from "../../../src/compiler/hosts/literal-expressions.ts";
import { emitJson, literalKey, loadConfiguration } from "../../../src/compiler/index.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { parseFile } from "../../../src/lang/hcl/parse/parse.ts";
import { printExpression } from "../../../src/lang/hcl/print/print.ts";
import type { Block, Expression, HclBody } from "../../../src/lang/hcl/syntax-tree.ts";
import { kinds as builtIn, documentedKinds } from "../../../src/resources/index.ts";
import * as ts from "../../../src/sdk/constructs/index.ts";
import { string } from "../../../src/values/schema/schema.ts";

const root = join(import.meta.dirname, "../../..");
const folders = ["examples", "circuits"];
const isOutsideNodeModules = (path: string) => !/(^|\/)node_modules(\/|$)/.test(path);
const circuitFiles = folders
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
  )
  .filter((path) => path.endsWith(".circuit.hcl") && isOutsideNodeModules(path))
  .filter((path) => /^circuit "/m.test(readFileSync(join(root, path), "utf8")));

/** The kind from `examples/plugin` is stubbed with the link kind, plus the attributes that the compiler needs. */
const link = builtIn.get("conn3x_link")!;
const text = string({ optional: true, description: "" });
const kinds = new Map(builtIn).set("conn3x_profile_variable", {
  ...link,
  name: "profile_variable",
  type: "conn3x_profile_variable",
  schema: { ...link.schema, attributes: { name: text, value: text } },
});

function createTemporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-equal-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** A `~` marker has no effect if a template sequence or the closing quote follows it. Only one of the printers keeps it. */
const idleStripMarker = /~\}(?=[$%]\{|\\")/g;

/** Compiles a directory and returns the JSON files without their source-line comments. */
async function compileToJson(directory: string): Promise<Record<string, unknown>> {
  const configuration = await loadConfiguration(directory, { kinds });
  const errors = configuration.diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ summary, detail }) => `${summary}: ${detail}`)).toEqual([]);
  return Object.fromEntries(
    [...emitJson(configuration)].map(([name, json]) => [
      name,
      // The files for the second provider configuration always use the HCL syntax.
      name.endsWith(".json")
        ? JSON.parse(json.replace(idleStripMarker, "}"), (key, value) => (key === "//" ? undefined : value))
        : json,
    ]),
  );
}

const listBlocks = ({ items }: HclBody) => items.filter((item) => item.kind === "block");
const asExpr = (expression: Expression) =>
  ts.expr({ raw: [printExpression(expression).replace(/[`$]/g, "\\$&")] });

function toValue(expression: Expression): unknown {
  if (expression.kind === "keyword") return expression.value;
  if (expression.kind === "tuple") return expression.items.map(toValue);
  if (expression.kind === "object" && expression.items.every(({ key }) => literalKey(key) !== undefined))
    return Object.fromEntries(expression.items.map(({ key, value }) => [literalKey(key), toValue(value)]));
  return literalString(expression) ?? asExpr(expression);
}

function toProps(items: HclBody["items"]): Record<string, unknown> {
  const props: Record<string, unknown> = {};
  for (const item of items) {
    if (item.kind === "attribute") props[item.name] = toValue(item.expression);
    else {
      const content = item.labels.reduceRight(
        (inner, { value }) => ({ [value]: inner }),
        toProps(item.body.items),
      );
      props[item.type] = item.type in props ? [props[item.type], content].flat() : content;
    }
  }
  return props;
}

function defineCircuit(app: ts.App, { labels, body }: Block): void {
  const members = listBlocks(body).filter(({ type }) => ["step", "handler", "module"].includes(type));
  const circuit = new ts.Circuit(
    app,
    labels[0]!.value,
    toProps(body.items.filter((item) => !members.includes(item as Block))),
  );
  // As in a TypeScript program, handlers must be created before the steps that notify them.
  for (const member of members) if (member.type === "handler") defineMember(app, circuit, member);
  for (const member of members) if (member.type !== "handler") defineMember(app, circuit, member);
}

function defineMember(app: ts.App, circuit: ts.Circuit, { type, labels, body }: Block): unknown {
  const name = labels[0]!.value;
  const id = `${type}.${name}`;
  const list = body.items
    .filter((item) => item.kind === "attribute")
    .find((item) => item.name === "notify")?.expression;
  const handler = (item: Expression) =>
    circuit.node.findChild(printExpression(item).replace(/^"(.*)"$/, "handler.$1")) as ts.Handler;
  const common = { name, ...(list?.kind === "tuple" && { notify: list.items.map(handler) }) };
  if (type === "module") {
    const { source, ...variables } = toProps(body.items) as { source: string };
    return circuit.module(id, {
      ...common,
      variables,
      source: source.startsWith(".") ? resolve(app.outdir, source) : source,
    });
  }
  const checks = listBlocks(body).filter((block) => ["check", "verify", "dynamic"].includes(block.type));
  const kind = listBlocks(body).find(
    (block) => !["ssh", "drift", "retries", "lifecycle", "check", "verify", "dynamic"].includes(block.type),
  )!;
  const others = body.items.filter((item) => item !== kind && !checks.includes(item as Block));
  const options = { ...toProps(others), ...common };
  const definition = { kind: kind.type, settings: toProps(kind.body.items) };
  if (type === "step") return circuit.step(id, { role: "step", ...definition }, options);
  const [check = [], verify = []] = ["check", "verify"].map((phase) =>
    checks.filter((block) => (block.labels[0]?.value ?? block.type) === phase).map(toCheck),
  );
  return circuit.handler(id, { role: "handler", ...definition }, { ...options, check, verify });
}

/** Converts a `check` or `verify` block, or a `dynamic` block that generates one, to an entry of that option. */
function toCheck({ type, body }: Block) {
  const content = type === "dynamic" ? listBlocks(body)[0]!.body : body;
  const check = listBlocks(content)[0]!;
  const attributes = toProps([...body.items, ...content.items].filter((item) => item.kind === "attribute"));
  return { role: "step", kind: check.type, settings: toProps(check.body.items), ...attributes } as const;
}

/**
 * Asserts that a file compiles to the same output after its circuits are replaced by the constructs from `define`. All
 * other blocks remain HCL.
 */
async function expectEqual(
  path: string,
  define = (app: ts.App, circuits: Block[]): void => {
    for (const one of circuits) defineCircuit(app, one);
  },
): Promise<void> {
  const source = readFileSync(path, "utf8");
  const blocks = listBlocks(parseFile(new SourceFile(path, source)).body);
  const circuits = blocks.filter(({ type }) => type === "circuit");
  const textOf = (some: Block[]) => some.map(({ start, end }) => `${source.slice(start, end)}\n`).join("");
  writeFileSync(`${path}.rest.circuit.hcl`, textOf(blocks.filter((block) => !circuits.includes(block))));
  writeFileSync(path, textOf(circuits));
  const expected = await compileToJson(dirname(path));

  const app = new ts.App({ outdir: dirname(path) });
  define(app, circuits);
  rmSync(path);
  writeFileSync(`${path}.json`, JSON.stringify(ts.synthesize(app)["main.circuit.hcl.json"]));
  expect(await compileToJson(dirname(path))).toEqual(expected);
}

function writeCircuitFile(source: string): string {
  const path = join(createTemporaryDirectory(), "main.circuit.hcl");
  writeFileSync(path, source);
  return path;
}

test.each(circuitFiles)("%s compiles to the same output as its constructs", async (path) => {
  const copy = createTemporaryDirectory();
  // An example calls its own modules and the ready-made circuits.
  for (const folder of [path.split("/", 2).join("/"), "circuits"])
    cpSync(join(root, folder), join(copy, folder), { recursive: true, filter: isOutsideNodeModules });
  await expectEqual(join(copy, path));
});

test.each(documentedKinds().map(({ name, role, example = "" }) => [role, name, example]))(
  "the reference example of %s %s compiles to the same output as its constructs",
  async (_role, _name, example) => {
    const variables = [...new Set(example.match(/(?<=\bvar\.)\w+/g))].map(
      (name) => `variable "${name}" {}\n`,
    );
    await expectEqual(
      writeCircuitFile(`${variables.join("")}circuit "web" {\nhosts = { a = "10.0.0.1" }\n${example}\n}\n`),
    );
  },
);

test("synthesizes a data source with its ssh block, and puts an analyzer in a file that external engines ignore", async () => {
  const app = new ts.App({ outdir: createTemporaryDirectory() });
  new ts.Block(app, "security", { type: "analyzer", body: {} });
  const body = { path: "/a", ssh: { address: "a" } };
  const data = new ts.Block(app, "a", { type: "data", labels: ["conn3x_file", "a"], body });
  new ts.Output(app, "content", { value: data.value.content });
  const files = ts.synthesize(app);
  for (const [name, json] of Object.entries(files))
    writeFileSync(join(app.outdir, name), JSON.stringify(json));
  expect(files["main.circuit.hcl.json"]).toEqual({ analyzer: { security: {} } });
  expect((await loadConfiguration(app.outdir, { kinds })).diagnostics).toEqual([]);
});

test("handwritten constructs with object references compile to the same output as the HCL", async () => {
  const path = writeCircuitFile(`variable "password" {}
circuit "web" {
  hosts = { a = "10.0.0.1", b = { address = "10.0.0.2", groups = ["canary"] } }
  ssh {
    password = var.password
    bastion { address = "gate" }
  }
  moved {
    from = step.old
    to   = step.sites
  }
  step "sites" {
    for_each  = toset(["blog", "shop"])
    when      = contains(host.groups, "canary")
    notify    = [handler.reload]
    on_remove = "keep"
    directory { path = "/srv/\${each.key}" }
    drift { ignore = ["mode"] }
  }
  step "check" {
    depends_on = [handler.reload]
    run_on     = { address = "10.0.0.9" }
    command {
      run      = "ls $\${HOME} \${step.sites["blog"].path}"
      triggers = { sites = jsonencode({ for key, one in step.sites : key => one.revision }) }
    }
  }
  step "note" {
    command { run = step.check.stdout }
    lifecycle { replace_triggered_by = [step.check, step.check.revision] }
  }
  handler "reload" {
    command { run = "true" }
    restore_on_failure = true
    check {
      command { run = "test" }
    }
    verify {
      command { run = "check" }
      only_if_before = "worked"
    }
    dynamic "verify" {
      for_each = [80, 443]
      content {
        wait_for { port = verify.value }
      }
    }
  }
}
circuit "after" {
  hosts      = { c = "10.0.0.3" }
  depends_on = [circuit.web]
  step "copy" {
    depends_on = [conn3x_command_action.web__reload]
    command { run = conn3x_command.web__check["a"].stdout }
  }
}`);
  await expectEqual(path, (app) => {
    const web = new ts.Circuit(app, "web", {
      hosts: { a: "10.0.0.1", b: { address: "10.0.0.2", groups: ["canary"] } },
      ssh: { password: new ts.Variable<string>(app, "password").value, bastion: [{ address: "gate" }] },
      moved: [{ from: "step.old", to: "step.sites" }],
    });
    const reload = web.handler("reload", ts.commandAction({ run: "true" }), {
      restore_on_failure: true,
      check: [ts.command({ run: "test" })],
      verify: [
        { ...ts.command({ run: "check" }), only_if_before: "worked" },
        { ...ts.waitFor({ port: ts.expr`verify.value` }), for_each: [80, 443] },
      ],
    });
    const sites = web.step("sites", ts.directory({ path: `/srv/${ts.each.key}` }), {
      for_each: ["blog", "shop"],
      when: ts.expr`contains(${ts.host.groups}, ${"canary"})`,
      notify: [reload],
      on_remove: "keep",
      drift: { ignore: ["mode"] },
    });
    const check = web.step(
      "check",
      ts.command({ run: `ls \${HOME} ${sites.at("blog").path}`, triggers: { sites: sites.revision } }),
      { depends_on: [reload], run_on: { address: "10.0.0.9" } },
    );
    web.step("note", ts.command({ run: check.attributes.stdout }), {
      lifecycle: { replace_triggered_by: [check, check.revision] },
    });
    const after = new ts.Circuit(app, "after", { hosts: { c: "10.0.0.3" }, depends_on: [web] });
    after.step("copy", ts.command({ run: check.instances.a!.stdout }), { depends_on: [reload] });
  });
});
