import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { kinds } from "../../resources/index.ts";
import { emitHcl } from "../emit/hcl.ts";
import type { Configuration } from "../model.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { inCircuit } from "../testing/marked-source.ts";

const compile = (text: string, options = {}, name = "main.circuit.hcl") =>
  compileFiles([new SourceFile(name, text)], { directory: ".", kinds, ...options });

const run = 'command { run = "true" }';
const restore = "restore_on_failure = true";
const step = (name: string, notify: string, body = "") =>
  `step "${name}" {\n${run}\nnotify = [${notify}]\n${body}\n}\n`;
const handler = (body: string, name = "reload") => `handler "${name}" {\n${run}\n${body}\n}\n`;
const notifying = (stepBody: string, handlerBody: string) =>
  inCircuit(step("a", "handler.reload", stepBody) + handler(handlerBody));

const exposed = handler(`expose = true\n${restore}\ncheck {\n${run}\n}`);
const service = compile(`circuit "svc" {\n${step("own", "handler.reload")}${exposed}}`, { isModule: true });
const withService = (body: string) => compile(inCircuit(body), { modules: new Map([["./svc", service]]) });
const call = (body = "") => `module "m" {\nsource = "./svc"\n${body}\n}\n`;

/** Returns the lines of the compiled file that give a restore setting a value. */
const listRestoreLines = (compiled: Configuration) =>
  (
    emitHcl(compiled)
      .get("main.circuit.tf")!
      .match(/restore\w+ += (?!null).*/g) ?? []
  ).map((line) => line.replace(/ +/g, " "));

test("lists only the restoring handlers in the steps that notify them", () => {
  const steps = step("a", "handler.reload, handler.plain") + step("b", "handler.plain");
  const compiled = compile(
    inCircuit(steps + handler(restore) + handler("restore_on_failure = false", "plain")),
  );
  expect(compiled.diagnostics).toEqual([]);
  expect(listRestoreLines(compiled)).toEqual([
    'restored_by = ["web/reload"]',
    restore,
    'restore_name = "web/reload"',
  ]);
});

test.each([
  ['run_on = { address = "lb" }', "", "[]"],
  ['ssh { become_user = "app" }', "", "[]"],
  ["", "ssh { become = true }", "[]"],
  ['ssh { user = "a" }', 'ssh { user = "b" }', "[]"],
  ['ssh { user = "a" }', 'ssh = { user = "a" }', '["web/reload"]'],
  ["ssh { port = 2222 }", "", '["web/reload"]'],
])("links a step with %j to a handler with %j as %s", (stepBody, handlerBody, names) => {
  const compiled = compile(notifying(stepBody, `${restore}\n${handlerBody}`));
  expect(listRestoreLines(compiled)[0]).toBe(`restored_by = ${names}`);
});

test.each([
  ["", "", ['restored_by = ["web/reload"]', 'restore_name = "web/reload"']],
  ["", "restore_on_failure = false", []],
  ["", 'run_on = { address = "lb" }', []],
  ['ssh { become_user = "app" }', "", ['restore_name = "web/reload"']],
])("links a step with %j to a service handler with %j by default", (stepBody, handlerBody, lines) => {
  const reload = handler(handlerBody).replace(run, 'service {\nname = "a"\naction = "reload"\n}');
  const compiled = compile(inCircuit(step("a", "handler.reload", stepBody) + reload));
  expect(compiled.diagnostics).toEqual([]);
  expect(listRestoreLines(compiled)).toEqual(lines);
});

test("names the handler of a module after its call", () => {
  const name = '"${coalesce(var.conn3x_call.path, "svc/")}reload"';
  expect(listRestoreLines(service)).toEqual([
    `restored_by = flatten([${name}, coalesce(var.conn3x_call.restored_by, [])])`,
    restore,
    `restore_name = ${name}`,
  ]);
});

test("links an earlier step to the handler of a module, and a later step to its copy", () => {
  const compiled = withService(
    step("early", "module.m.handler.reload") + call() + step("late", "module.m.handler.reload"),
  );
  expect(listRestoreLines(compiled)).toEqual([
    'restored_by = ["web/m/reload"]',
    'restored_by = ["web/m__reload"]',
    restore,
    'restore_name = "web/m__reload"',
  ]);
  expect(emitHcl(compiled).get("main.circuit.tf")).toMatch(
    /dynamic "check" \{\s+for_each = .*\.instance\.check\n/,
  );
});

test("links a step to every instance of a module", () => {
  const compiled = withService(step("a", "module.m.handler.reload") + call("for_each = { x = 1 }"));
  expect(listRestoreLines(compiled)).toEqual([
    'restored_by = flatten([[for key, value in { x = 1 } : "web/m[${key}]/reload"]])',
  ]);
});

test("passes the handlers that a call notifies to its module", () => {
  const compiled = withService(call("notify = [handler.reload]") + handler(restore));
  expect(listRestoreLines(compiled)[0]).toBe('restored_by = ["web/reload"]');
});

test.each([
  ["", ["restored_by = var.conn3x_call.restored_by"]],
  ['run_on = { address = "lb" }', []],
  ['ssh { become_user = "app" }', []],
])("links a module's step with %j to the handlers of its caller as %j", (body, lines) => {
  const compiled = compile(`circuit "svc" {\n${step("a", "", body)}}`, { isModule: true });
  expect(listRestoreLines(compiled)).toEqual(lines);
});

test("reads check blocks in JSON syntax", () => {
  const command = { run: "true" };
  const reload = {
    command,
    check: { command },
    dynamic: { check: { for_each: [1], content: { command } } },
    restore_on_failure: true,
  };
  const web = { hosts: { a: "b" }, step: { a: { command, notify: ["reload"] } }, handler: { reload } };
  const { diagnostics, resources } = compile(
    JSON.stringify({ circuit: { web } }),
    {},
    "main.circuit.hcl.json",
  );
  expect(diagnostics).toEqual([]);
  const { body } = resources.at(-1)!;
  expect(body.items.flatMap((item) => (item.kind === "block" ? item.type : []))).toEqual([
    "check",
    "dynamic",
    "ssh",
  ]);
  expect(findAttribute(body, "restore_name")).toBeDefined();
});

test("ignores restore_on_failure in a module that a procedure calls", () => {
  const body = `${step("a", "handler.reload")}${handler(restore)}`;
  const text = `procedure "p" {\nhosts = { a = "b" }\n${body}}`;
  const [procedure] = compile(text).procedures!;
  expect(
    compile(`circuit "svc" {\n${body}}`, { procedure, isModule: true }).resources.flatMap(
      ({ body }) => findAttribute(body, "restored_by") ?? findAttribute(body, "restore_name") ?? [],
    ),
  ).toEqual([]);
});

const inAction = (body: string) =>
  notifying("", "").replace(`"reload" {\n${run}`, `"reload" {\ncommand {\nrun = "true"\n${body}\n}`);

test.each([
  ["must be a literal", notifying("", "restore_on_failure = 1 == 1")],
  ['"restore_on_failure" and "run_on"', notifying("", `${restore}\nrun_on = { address = "lb" }`)],
  ['Missing check in "check"', notifying("", "check {}")],
  ["Conn3x sets it automatically", notifying("", 'restore_name = "a"')],
  ["Conn3x sets it automatically", notifying('restored_by = ["a"]', "")],
  ["Conn3x sets it automatically", inAction('restore_name = "a"')],
  ["belongs directly in a handler", notifying(restore, "")],
  ["belongs directly in a handler", inAction(restore)],
  ["belongs directly in the handler", inAction("check {}")],
])("reports an invalid setting with %j", (message, text) => {
  const messages = compile(text).diagnostics.map(({ summary, detail }) => `${summary} ${detail}`);
  expect(messages).toEqual([expect.stringContaining(message)]);
});
