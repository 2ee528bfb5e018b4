/** @module Requires a circuit to choose what happens to removed hosts if a data source determines its hosts. */
import type { Circuit } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { isUnknown } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { ResourceDependencyLookup } from "../names/reference-index.ts";

/**
 * Returns an error for a missing `on_host_removed`. A data source can return fewer hosts although nobody has edited the
 * configuration, and the default would then destroy their objects. Hosts whose names are known without the data source,
 * such as literal names, cannot disappear.
 *
 * @param scope the module's scope, in which the data sources have not been read yet
 */
export function checkDynamicHosts(
  { name, hosts, forgetsRemovedHosts }: Circuit,
  module: ModuleInstance,
  scope: Scope,
  references: ResourceDependencyLookup,
): readonly Diagnostic[] {
  if (forgetsRemovedHosts !== undefined || !references.usesDataSource(module, hosts)) return [];
  if (!isUnknown(evaluate(hosts, scope).value)) return [];
  return [
    errorDiagnostic(
      "missing-on-host-removed",
      'Missing "on_host_removed" for dynamic hosts',
      `The hosts of circuit "${name}" come from a data source, which may omit a host that still exists, for example while it is stopped. Set on_host_removed = "forget" to leave such a host as it is, or on_host_removed = "destroy" to remove the circuit's objects from it.`,
      { range: hosts },
    ),
  ];
}
