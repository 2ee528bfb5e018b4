/** @module Generates the circuit that calls the module under test. */
import { basename, resolve } from "node:path";
import type { Configuration } from "../compiler/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Scope } from "../lang/eval/scope.ts";
import { quote } from "../lang/hcl/print/quote.ts";
import type { Attribute } from "../lang/hcl/syntax-tree.ts";
import { getStep } from "../values/nested-values.ts";
import { compileRoot, type GeneratedRoot, type Line, printBlock, printValue } from "./generated-root.ts";
import { printHosts, type TestHost } from "./hosts/test-hosts.ts";
import { TestFailure, throwIfFailed } from "./test-failure.ts";
import type { RunBlock } from "./test-file.ts";

export interface TestedModule {
  /** The name of the call, which prefixes the names of the module's steps. */
  readonly name: string;
  readonly configuration: Configuration;
}

/**
 * Loads the module of a run, in order to find its variables and outputs.
 *
 * @throws TestFailure if the module cannot be loaded, or is a root module
 */
export async function loadTestedModule(run: RunBlock): Promise<TestedModule> {
  const name =
    basename(resolve(run.source))
      .replace(/[\W_]+/g, "_")
      .replace(/^[\d_]+|_$/g, "") || "module";
  const root = await compileRoot(printCall(run, name, [["hosts = {}", run.range]], []));
  const [call] = root.configuration.modules.values();
  const configuration = call?.configuration?.original ?? call?.configuration;
  if (configuration === undefined)
    throw new TestFailure(root.relocate(root.configuration.diagnostics).map(explainOwnHosts));
  return { name, configuration };
}

/** The compiler's advice is about a `module` block, which the author of a test has not written. */
const explainOwnHosts = (diagnostic: Diagnostic): Diagnostic =>
  diagnostic.code !== "called-circuit-has-hosts"
    ? diagnostic
    : {
        ...diagnostic,
        summary: "Cannot test a circuit that has its own hosts",
        detail:
          'A test applies a module to the hosts of the test file. Move the steps to a module, and name it in the run, as in module { source = "./modules/web" }.',
      };

/**
 * Compiles a circuit that calls the module on the hosts, and repeats the module's outputs.
 *
 * @param variables the arguments, whose values are in `scope`. Of two with the same name, the later one applies.
 * @throws TestFailure if the module or the call is invalid
 */
export async function compileModuleCall(
  run: RunBlock,
  { name, configuration }: TestedModule,
  hosts: readonly TestHost[],
  variables: readonly Attribute[],
  scope: Scope,
): Promise<GeneratedRoot> {
  const byName = new Map(variables.map((variable) => [variable.name, variable.expression]));
  const inputs = [...byName].map(
    ([key, origin]): Line => [
      `${key} = ${printValue(getStep(scope.lookup("var")!, { attribute: key })!)}`,
      origin,
    ],
  );
  const outputs = [...configuration.outputs.values()]
    .filter(({ isGenerated, ephemeral }) => !isGenerated && !ephemeral)
    .flatMap(({ name: output, sensitive, range }) =>
      printBlock(
        `output ${quote(output)}`,
        range,
        [`value = module.test__${name}.${output}`, range],
        [`sensitive = ${sensitive}`, range],
      ),
    );
  const root = await compileRoot([...printCall(run, name, printHosts(hosts, run.range), inputs), ...outputs]);
  throwIfFailed(root.relocate(root.configuration.diagnostics));
  return root;
}

const printCall = (
  { source, range }: RunBlock,
  name: string,
  hosts: readonly Line[],
  inputs: readonly Line[],
) =>
  printBlock(
    'circuit "test"',
    range,
    ...hosts,
    ...printBlock(`module ${quote(name)}`, range, [`source = ${quote(source)}`, range], ...inputs),
  );
