import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testErrors } from "../testing/error-cases.ts";

const step = (name: string, more = ""): string => `step "${name}" {\n${more}\ncommand {\nrun = "x"\n}\n}\n`;
const handler = (name: string, run = "x"): string => `handler "${name}" {\ncommand {\nrun = "${run}"\n}\n}\n`;
const circuit = (name: string, ...members: string[]): string =>
  `circuit "${name}" {\nhosts = { h = "h" }\n${members.join("")}}\n`;

/** `member: what it waits for`, in the order of the resources. */
function listDependencies(text: string): readonly string[] {
  const compiled = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  expect(compiled.diagnostics).toEqual([]);
  const short = (address: string) => address.split("__")[1];
  return compiled.resources.map(({ address, dependsOn }) => `${short(address)}: ${dependsOn.map(short)}`);
}

test("C6: handlers run before the first step that waits for them, as they are written; the others at the end", () => {
  const text = circuit(
    "c",
    step("a", "notify = [handler.x, handler.y, handler.z]"),
    step("b", "depends_on = [handler.z, handler.y]"),
    step("c", "depends_on = [handler.y]"),
    ...["x", "y", "z"].map((name) => handler(name)),
  );
  expect(listDependencies(text)).toEqual(["a: ", "b: z,y", "c: b,y", "x: c", "y: a", "z: a,y"]);
});

test("a circuit that waits for another one waits for the step after its last handler", () => {
  const members = [step("a", "notify = [handler.x]"), step("b", "depends_on = [handler.x]"), handler("x")];
  const text = circuit("c", ...members) + circuit("d", "depends_on = [circuit.c]\n", step("next"));
  expect(listDependencies(text).at(-1)).toBe("next: b");
});

const notifying = step("a", "notify = [handler.reload]");
const waiting = step("b", "depends_on = [handler.reload]");

testErrors("waiting for a handler", {
  "a later step notifies it": {
    text: circuit("c", notifying, waiting, step("c", "notify = [«handler.reload»]"), handler("reload")),
    summary: 'Handler "reload" is notified after it has run',
    detail: 'Move "c" before "b", or notify a second handler',
  },
  "it refers to a step after it": {
    text: circuit("c", notifying, waiting, handler("reload", "x ${step.«b».revision}")),
    summary: 'Reference to later step "b"',
    detail: 'Handler "reload" may refer to earlier steps only',
  },
  "it is misspelt": {
    text: circuit("c", notifying, step("b", "depends_on = [«handler.relaod»]"), handler("reload")),
    summary: 'Unknown handler "relaod"',
    detail: 'Did you mean "reload"?',
  },
  "its own circuit waits for it": {
    text: circuit("c", "depends_on = [«handler.reload»]\n", notifying, handler("reload")),
    summary: "A circuit cannot depend on a handler",
    detail: "circuit.NAME",
  },
});
