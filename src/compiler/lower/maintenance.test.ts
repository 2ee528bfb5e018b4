import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { inCircuit, readMarks } from "../testing/marked-source.ts";

const compile = (text: string) =>
  compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });

const run = 'command { run = "true" }';
const step = `step "unit" {\n${run}\n}\n`;
const before = `before "drain" {\n${run}\n}\n`;
const after = `after "ready" {\n${run}\n}\n`;
const block = (body: string) => `${step}maintenance "lb" {\n${body}\n}`;
const withBlock = (body: string) => inCircuit(block(body));
const lifecycle = "lifecycle {\n«create_before_destroy» = true\n}";
const cbdError = 'Unsupported "create_before_destroy" after a maintenance block';

test.each([
  ['Missing "after" block in maintenance "lb"', inCircuit(`«maintenance "lb"» {\n${before}}`)],
  ['Unknown step "unti"', withBlock(`watch = [«step.unti»]\n${after}`)],
  ['Unknown handler "unit"', withBlock(`watch = [«handler.unit»]\n${after}`)],
  ['Invalid reference in "watch"', withBlock(`watch = [«step.unit.revision»]\n${after}`)],
  ['Invalid reference in "watch"', withBlock(`watch = [«var.steps»]\n${after}`)],
  [
    'Invalid reference in "watch"',
    inCircuit(
      `step "a" {\n${run}\nnotify = [handler.b]\n}\nhandler "b" {\nrun_on = { address = "lb" }\n${run}\n}\nmaintenance "lb" {\nwatch = [«handler.b»]\n${after}}`,
    ),
  ],
  ['Empty "watch" list', withBlock(`watch = «[]»\n${after}`)],
  ['Duplicate action "lb/ready"', withBlock(`${after}before «"ready"» {\n${run}\n}`)],
  ['Duplicate maintenance "lb"', inCircuit(`${block(after)}\nmaintenance «"lb"» {\n${after}}`)],
  ['Invalid maintenance name "lb_"', inCircuit(`maintenance «"lb_"» {\n${after}}`)],
  ['Unknown action kind "file"', withBlock('after "ready" {\n«file» { path = "/a" }\n}')],
  ["Missing kind block in action", withBlock('«after "ready"» {}')],
  [
    'Misplaced setting "triggers"',
    withBlock('after "ready" {\ncommand {\nrun = "true"\n«triggers» = []\n}\n}'),
  ],
  [
    cbdError,
    `${withBlock(before + after)}circuit "next" {\nhosts = { a = "b" }\ndepends_on = [circuit.web]\nstep "s" {\n${run}\n${lifecycle}\n}\n}`,
  ],
  [
    cbdError,
    `${withBlock(before + after)}locals {\nid = conn3x_command_action.web__lb__ready\n}\nresource "aws_instance" "a" {\nami = local.id\n${lifecycle}\n}`,
  ],
])("reports %s", (summary, marked) => {
  const { text, expected } = readMarks(marked);
  const errors = compile(text).diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map((one) => [one.summary, one.range?.start, one.range?.end])).toEqual([
    [summary, expected.start, expected.end],
  ]);
});

test("accepts create_before_destroy on a watched step", () => {
  const watched = `step "file" {\n${run}\n${lifecycle}\n}\n`;
  expect(compile(readMarks(inCircuit(watched + block(before + after))).text).diagnostics).toEqual([]);
});

test("rejects a maintenance block in a circuit without hosts", () => {
  expect(compile(`circuit "web" {\n${block(after)}\n}`).diagnostics.map(({ summary }) => summary)).toContain(
    '"maintenance" is not allowed in a circuit without hosts',
  );
});

test.each([block(after), "locals {\na = 1\n}"])("still warns about an unused handler next to %j", (other) => {
  const { diagnostics } = compile(inCircuit(`${other}\nhandler "reload" {\n${run}\n}`));
  expect(diagnostics.map(({ code }) => code)).toEqual(["unused-handler"]);
});
