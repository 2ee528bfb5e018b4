import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { emitHcl } from "../emit/hcl.ts";
import { compileFiles } from "../testing/compile-files.ts";

const compile = (text: string, options = {}) =>
  compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds, ...options });
const command = (more = "") => `step "a" {\ncommand { run = "true" }\n${more}\n}\n`;
const circuit = (name: string, body = "") => `circuit "${name}" {\nhosts = { a = "192.0.2.1" }\n${body}\n}\n`;
const called = compile(`circuit "m" {\n${command()}}`, { isModule: true });
const handler = 'handler "h" {\nservice {\nname = "x"\naction = "restart"\n}\n}';
const call = (source: string, more = "") => `module "m" {\nsource = "${source}"\n${more}\n}\n`;
const modules = new Map(["./m", "conn3x//kernel"].map((source) => [source, called]));

test.each([
  ["the only circuit", circuit("web", command()), undefined],
  ["a run_once step", circuit("web", command("run_once = true")), "circuits = null all_hosts = true"],
  [
    "a circuit with direct and indirect dependents",
    circuit("db", command()) +
      circuit("lb", "depends_on = [circuit.web]") +
      circuit("web", "depends_on = [circuit.db]") +
      circuit("mail"),
    'circuits = ["db", "lb", "web"] all_hosts = false',
  ],
  ["a module", circuit("web", call("./m")) + circuit("db"), 'circuits = ["web"] all_hosts = false'],
  ["a ready-made module", circuit("web", call("conn3x//kernel")), "circuits = [] all_hosts = false"],
  [
    "a ready-made module that notifies",
    circuit("web", call("conn3x//kernel", "notify = [handler.h]") + handler),
    undefined,
  ],
])("names the handlers that a command of %s affects", (_, text, expected) => {
  const compiled = compile(text, { modules });
  expect(compiled.diagnostics).toEqual([]);
  const output = emitHcl(compiled).get("main.circuit.tf")!.replace(/\s+/g, " ");
  expect(output.match(/migration_scope = \{ (.*?) \}/)?.[1]?.replace(", all", " all")).toBe(expected);
});
