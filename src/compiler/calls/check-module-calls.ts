/**
 * @module Checks where each module is called. If a module's `circuit` blocks omit `hosts`, the hosts come from a
 * calling circuit or from the `hosts` argument of the call. All other modules must be called at the top level.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { trustSettings } from "../../host/login/index.ts";
import type { Attribute } from "../../lang/hcl/syntax-tree.ts";
import { formatFileAndLine } from "../declare/labels.ts";
import { readLiteralString } from "../declare/literal-arguments.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { Configuration, ModuleCall } from "../model.ts";
import { maskSourceCredentials } from "../packages/remote-source.ts";
import { collectConfigurations } from "../source/collect-configurations.ts";
import { readyMadeName } from "../source/module-source.ts";

/**
 * The meta-arguments that a `module` block accepts inside a circuit, in addition to those of an ordinary module call.
 */
export const circuitCallArguments: readonly string[] = [
  "circuit",
  "when",
  "notify",
  "tags",
  "allow_findings",
  "run_once",
  "depends_on",
  ...trustSettings,
];

/**
 * Checks whether a module can be called from inside a `circuit` block, and reports an error if not. Remote modules and
 * modules with syntax errors cannot be inspected, so they always pass.
 */
export function checkCallable(
  { name, source, configuration, range }: ModuleCall,
  report: DiagnosticCallback,
): boolean {
  if (configuration === undefined || !isFullyParsed(configuration)) return true;
  const fail = (code: string, summary: string, detail: string, at: SourceRange): boolean => {
    report(errorDiagnostic(code, summary, detail, { range: at }));
    return false;
  };
  const called = `Module "${name}" is called in a circuit (${formatFileAndLine(range)})`;
  const directories = collectConfigurations(configuration);
  const hosted = directories.flatMap(({ circuits }) => circuits).find(({ isCalled }) => !isCalled);
  if (hosted !== undefined) {
    const detail = `${called}, so it runs on the hosts of the calling circuit. Remove the "hosts" argument here, or move the module block out of the circuit.`;
    return fail(
      "called-circuit-has-hosts",
      `Called circuit "${hosted.name}" must not set hosts`,
      detail,
      hosted.hosts,
    );
  }
  if (configuration.circuits.length === 0) {
    const detail = `A module that is called in a circuit must contain a circuit without a "hosts" argument, but ${maskSourceCredentials(source!)} contains no circuit. Add one, or move the module block out of the circuit.`;
    return fail("module-without-circuit", `Module "${name}" has no circuit`, detail, range);
  }
  const plain = directories.flatMap(({ resources }) => resources).find(({ origin }) => origin === undefined);
  if (plain !== undefined) {
    const advice =
      plain.mode === "data"
        ? "Read the data source in the calling configuration and pass the result as a variable, or use a custom_facts step."
        : "Rewrite the resource as a step. If necessary, set run_once to run the step only once, and run_on to choose its host.";
    const detail = `${called}, so all of its resources must be steps or handlers that run on the hosts of that circuit. ${advice}`;
    return fail(
      "resource-outside-module-circuit",
      `${plain.address} is outside the module's circuit`,
      detail,
      plain.range,
    );
  }
  const reservedVariable = [...configuration.variables.values()].find((one) =>
    circuitCallArguments.includes(one.name),
  );
  if (reservedVariable === undefined) return true;
  const detail = `${called}, where "${reservedVariable.name}" is a reserved argument of the module block. Rename the variable.`;
  return fail(
    "reserved-variable-name",
    `Reserved variable name "${reservedVariable.name}"`,
    detail,
    reservedVariable.range,
  );
}

const isFullyParsed = ({ incomplete, gaps, skipped }: Configuration): boolean =>
  !incomplete && gaps === undefined && (skipped?.blocks.size ?? 0) === 0;

/**
 * Returns the name of the `circuit` block to run in the called module.
 *
 * @param choice the `circuit = "NAME"` argument, if it is set
 * @returns undefined after an error, or if the module is remote and `choice` is not set
 */
export function selectCalledCircuit(
  { name, configuration, range }: ModuleCall,
  choice: Attribute | undefined,
  report: DiagnosticCallback,
): string | undefined {
  const chosen = choice && readLiteralString(choice, report);
  if (choice !== undefined && literalString(choice.expression) === undefined) return undefined;
  if (configuration === undefined || !isFullyParsed(configuration)) return chosen;
  const names = configuration.circuits.map((circuit) => circuit.name);
  if (chosen === undefined ? names.length === 1 : names.includes(chosen)) return chosen ?? names[0];
  report(
    chosen === undefined
      ? errorDiagnostic(
          "ambiguous-module-circuit",
          `Module "${name}" has multiple circuits`,
          `Select a circuit in the module block with ${names.map((one) => `circuit = "${one}"`).join(" or ")}.`,
          { range },
        )
      : errorDiagnostic(
          "unknown-module-circuit",
          `Module "${name}" has no circuit ${quoted(chosen)}`,
          `The module does not declare a circuit with this name. ${suggestOrListChoices(chosen, names)}`,
          { range: choice!.expression },
        ),
  );
  return undefined;
}

/**
 * Checks top-level `module` blocks. Reports modules that receive no hosts, and names that could
 * clash with a module that is called there.
 */
export function checkTopLevelCalls(calls: readonly ModuleCall[], report: DiagnosticCallback): void {
  const members = new Map(calls.flatMap((call) => (call.member ? [[call.member.name, call] as const] : [])));
  for (const { name, source, configuration, member, inputs, range } of calls) {
    if (member !== undefined) continue;
    const circuits = configuration?.circuits ?? [];
    const called = circuits.find(({ isCalled }) => isCalled);
    const sameNamedCall = members.get(name);
    // OpenTofu reads a top-level block as written, and cannot resolve the source of a ready-made circuit.
    const acceptsHosts =
      configuration?.variables.get("hosts")?.isGenerated && readyMadeName(source!) === undefined;
    if (called !== undefined && !(acceptsHosts && inputs.has("hosts"))) {
      const advice = acceptsHosts
        ? 'Add them to this block, as in hosts = { web1 = "192.0.2.5" }.'
        : `Move this block into a circuit: circuit "NAME" { hosts = …  module "${name}" { source = "${maskSourceCredentials(source!)}" } }.`;
      const detail = `The module's circuit "${called.name}" (${formatFileAndLine(called.range)}) has no hosts of its own. ${advice}`;
      report(
        errorDiagnostic(
          "module-call-outside-circuit",
          acceptsHosts
            ? `Missing hosts for module "${name}"`
            : `Module "${name}" must be called in a circuit`,
          detail,
          { range },
        ),
      );
    } else if (circuits.length > 0 && name.includes("__")) {
      const detail = `A module that contains circuits cannot have a double underscore in its name, because Conn3x generates names of the form CIRCUIT__NAME for module blocks inside circuits. Use a single underscore, and add moved { from = module.${name}  to = module.${name.replace(/__+/g, "_")} }.`;
      report(
        errorDiagnostic("invalid-name", `Invalid module name ${quoted(name)}`, detail, {
          range,
        }),
      );
    } else if (sameNamedCall !== undefined) {
      const detail = `A module with the same name is declared at ${formatFileAndLine(range)}, so module.${name} is ambiguous in this circuit. Rename one of the modules.`;
      report(
        errorDiagnostic("duplicate-declaration", `Duplicate module "${name}"`, detail, {
          range: sameNamedCall.range,
        }),
      );
    }
  }
}

/**
 * Warns about `circuit` blocks that can never run, because they omit `hosts` and are not called as a module.
 *
 * @param root the circuits and module calls of the root module
 */
export function warnAboutUncalledCircuits(
  root: Pick<Configuration, "circuits" | "modules">,
  report: DiagnosticCallback,
): void {
  const childModules = [...root.modules.values()].flatMap(({ configuration }) =>
    configuration === undefined ? [] : collectConfigurations(configuration),
  );
  const directories = [root, ...new Set(childModules)];
  // A circuit is identified by its source range, which the per-host copies of a module share.
  const used = new Set<SourceRange>();
  for (const { configuration, member } of directories.flatMap(({ modules }) => [...modules.values()])) {
    // If a call fails to select one of the module's `circuit` blocks, an error has already been reported. Treat them
    // all as used to avoid extra warnings.
    for (const circuit of configuration?.circuits ?? [])
      if ((member?.called ?? circuit.name) === circuit.name) used.add(circuit.range);
  }
  for (const circuit of directories.flatMap(({ circuits }) => circuits)) {
    if (!circuit.isCalled || used.has(circuit.range)) continue;
    const advice = root.circuits.includes(circuit)
      ? 'Add hosts, such as hosts = { web1 = "192.0.2.5" }, or call this directory from a module block in another circuit.'
      : `To run the circuit, set circuit = "${circuit.name}" in the module block.`;
    report(
      warningDiagnostic(
        "circuit-without-hosts",
        `Circuit "${circuit.name}" has no hosts`,
        `The circuit never runs, because it has no "hosts" argument and no module block calls it. ${advice}`,
        {
          range: circuit.range,
        },
      ),
    );
  }
}
