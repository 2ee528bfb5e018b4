/** @module Requires a circuit to choose what happens to removed hosts if a data source determines its hosts. */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import type { NormalisedHosts } from "../hosts/hosts.ts";
import { isNullLiteral } from "../hosts/literal-expressions.ts";
import { dependsOnDataSource, type LocalValues } from "./provider-dependency.ts";

/**
 * Reports a missing `on_host_removed`. A data source can return fewer hosts although nobody has edited the
 * configuration, and the default would then destroy their objects. Hosts with literal names cannot disappear.
 */
export function checkDynamicHosts(
  { name, block, hosts, isCalled, isInProcedure }: CircuitDeclaration,
  { names }: NormalisedHosts,
  locals: LocalValues,
  report: DiagnosticCallback,
): void {
  if (hosts === undefined || isCalled || isInProcedure || names !== undefined) return;
  const choice = findAttribute(block.body, "on_host_removed")?.expression;
  if ((choice !== undefined && !isNullLiteral(choice)) || !dependsOnDataSource(hosts, locals)) return;
  report(
    errorDiagnostic(
      "missing-on-host-removed",
      'Missing "on_host_removed" for dynamic hosts',
      `The hosts of circuit "${name}" come from a data source, which may omit a host that still exists, for example while it is stopped. Set on_host_removed = "forget" to leave such a host as it is, or on_host_removed = "destroy" to remove the circuit's objects from it.`,
      { range: hosts },
    ),
  );
}
