import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testErrors } from "../testing/error-cases.ts";

const step = (name: string, more = ""): string => `step "${name}" {\n${more}\ncommand {\nrun = "x"\n}\n}\n`;
const handler = (name: string, run = "x"): string => `handler "${name}" {\ncommand {\nrun = "${run}"\n}\n}\n`;
const circuit = (name: string, ...members: string[]): string =>
  `circuit "${name}" {\nhosts = { h = "h" }\n${members.join("")}}\n`;

/** Compiles a configuration and returns `member: dependencies` for each resource, in source order. */
function listDependencies(text: string): readonly string[] {
  const compiled = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  expect(compiled.diagnostics).toEqual([]);
  const short = (address: string) => address.split("__")[1];
  return compiled.resources.map(({ address, dependsOn }) => `${short(address)}: ${dependsOn.map(short)}`);
}

test("C6: runs handlers in source order before the first step that depends on them, and all other handlers last", () => {
  const text = circuit(
    "c",
    step("a", "notify = [handler.x, handler.y, handler.z]"),
    step("b", "depends_on = [handler.z, handler.y]"),
    step("c", "depends_on = [handler.y]"),
    ...["x", "y", "z"].map((name) => handler(name)),
  );
  expect(listDependencies(text)).toEqual(["a: ", "b: z,y", "c: b,y", "x: c", "y: a", "z: a,y"]);
});

test("makes a dependent circuit wait for the last step if that step follows the last handler", () => {
  const members = [step("a", "notify = [handler.x]"), step("b", "depends_on = [handler.x]"), handler("x")];
  const text = circuit("c", ...members) + circuit("d", "depends_on = [circuit.c]\n", step("next"));
  expect(listDependencies(text).at(-1)).toBe("next: b");
});

const notifying = step("a", "notify = [handler.reload]");
const waiting = step("b", "depends_on = [handler.reload]");

testErrors("depending on a handler", {
  "rejects a notification from a step that runs after the handler": {
    text: circuit("c", notifying, waiting, step("c", "notify = [«handler.reload»]"), handler("reload")),
    summary: 'Handler "reload" is notified after it has run',
    detail: 'Move "c" before "b", or notify a second handler',
  },
  "rejects a handler that refers to a step that runs after it": {
    text: circuit("c", notifying, waiting, handler("reload", "x ${step.«b».revision}")),
    summary: 'Reference to later step "b"',
    detail: 'Handler "reload" may refer to earlier steps only',
  },
  "suggests the correct name for a misspelt handler": {
    text: circuit("c", notifying, step("b", "depends_on = [«handler.relaod»]"), handler("reload")),
    summary: 'Unknown handler "relaod"',
    detail: 'Did you mean "reload"?',
  },
  "rejects a circuit that depends on its own handler": {
    text: circuit("c", "depends_on = [«handler.reload»]\n", notifying, handler("reload")),
    summary: "A circuit cannot depend on a handler",
    detail: "circuit.NAME",
  },
});
