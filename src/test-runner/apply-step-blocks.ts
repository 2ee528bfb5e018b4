/** @module Applies the `setup` and `read` blocks of a run, which are not part of the module's state. */
import type { Scope } from "../lang/eval/scope.ts";
import { quote } from "../lang/hcl/print/quote.ts";
import { compileRoot, type Line, printBlock, printValue } from "./generated-root.ts";
import { printHosts, type TestHost } from "./hosts/test-hosts.ts";
import { throwIfFailed } from "./test-failure.ts";
import type { StepBlock } from "./test-file.ts";
import { evaluateKnown } from "./test-scope.ts";
import { type InstanceResult, type TestConnections, TestState } from "./test-state.ts";

/**
 * Applies the steps in order on each of their hosts, and returns their results.
 *
 * @param getScope returns the scope in which the settings are evaluated for a host
 * @throws TestFailure if a step is invalid or fails
 */
export async function applyStepBlocks(
  steps: readonly StepBlock[],
  connections: TestConnections,
  getScope: (host: TestHost) => Scope,
): Promise<readonly InstanceResult[]> {
  const results: InstanceResult[] = [];
  // The settings differ between hosts, so each host has its own circuit.
  for (const host of connections.hosts) {
    const own = steps.filter(({ hosts }) => hosts.includes(host.name));
    if (own.length === 0) continue;
    const scope = getScope(host);
    const lines = own.flatMap(({ name, range, items }) =>
      printBlock(`step ${quote(name)}`, range, ...printItems(items, scope)),
    );
    const root = await compileRoot(
      printBlock('circuit "test"', host.range, ...printHosts([host], host.range), ...lines),
    );
    throwIfFailed(root.relocate(root.configuration.diagnostics));
    const { instances, diagnostics } = await new TestState().execute("apply", root, connections);
    // The plan warns about a failing read, and the apply then reports the same problem as an error.
    throwIfFailed(diagnostics.filter(({ severity }) => severity === "error"));
    results.push(...instances);
  }
  return results;
}

const printItems = (items: StepBlock["items"], scope: Scope): readonly Line[] =>
  items.flatMap((item): readonly Line[] => {
    if (item.kind === "attribute")
      return [[`${item.name} = ${printValue(evaluateKnown(item.expression, scope))}`, item]];
    const header = [item.type, ...item.labels.map(({ value }) => quote(value))].join(" ");
    return printBlock(header, item.header, ...printItems(item.body.items, scope));
  });
