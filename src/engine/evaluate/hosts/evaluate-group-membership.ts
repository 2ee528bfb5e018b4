/** @module Collects the hosts and groups of all circuits, and of the inventories from which they select their hosts. */

import { getLocalValues, listFilteredCollections } from "../../../compiler/index.ts";
import { hiddenVariables } from "../../../host/inventory/ansible-context/variable-names.ts";
import { GroupMembership } from "../../../host/inventory/group-membership.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { children, getFields, getPath, getStringAt, isElements } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { toPlain } from "../../../values/plain-data.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { getEarlyScopes } from "../names/early-scopes.ts";
import { readHostGroups } from "./host-groups.ts";
import { evaluateCircuitHosts } from "./inventory.ts";

/** Returns the groups that are known before planning. Evaluation errors are ignored, because the plan reports them. */
export function evaluateGroupMembership(loaded: LoadedConfiguration): GroupMembership {
  const scopes = getEarlyScopes(loaded.evalContext);
  const evaluateFiltered = (hosts: Expression | undefined, module: ModuleInstance): readonly Value[] => {
    const collections = hosts ? listFilteredCollections(hosts, getLocalValues(module.configuration)) : [];
    return collections.map((collection) => evaluate(collection, scopes.scope({}, undefined, module)).value);
  };
  const inventories = new Set([
    ...[...loaded.circuits.values()].flatMap(({ circuit, module }) =>
      evaluateFiltered(circuit.hosts, module),
    ),
    ...loaded.modules.flatMap(({ caller }) =>
      caller ? evaluateFiltered(caller.call.inputs.get("hosts"), caller.module) : [],
    ),
  ]);
  const membership = new GroupMembership();
  for (const circuit of loaded.circuits.keys())
    for (const [name, host] of listElements(evaluateCircuitHosts(loaded, circuit, scopes)))
      addHost(membership, name, host);
  for (const inventory of inventories) {
    for (const [key, host] of listElements(inventory)) {
      // The other elements may not be hosts.
      if (getFields(host)?.has("groups")) addHost(membership, getStringAt(host, namePath) ?? key, host);
    }
  }
  return membership;
}

const namePath = at("name");
const addressPath = at("address");
const portPath = at("port");
const emptyGroupsPath = at("vars", hiddenVariables.emptyGroups);

function listElements(collection: Value | undefined): Iterable<readonly [string, Value]> {
  const data = collection?.data ?? null;
  if (isEntries(data)) return data;
  return isElements(data) ? data.map((element, index) => [String(index), element] as const) : [];
}

function addHost(membership: GroupMembership, name: string, host: Value): void {
  const groups = readHostGroups(host);
  if (groups === undefined) return;
  const portValue = getPath(host, portPath);
  const port = portValue && toPlain(portValue);
  const isPortKnown = typeof port === "number" || typeof port === "string";
  const address = getStringAt(host, addressPath);
  membership.addHost({ name, address, port: isPortKnown ? String(port) : undefined, groups });
  const empty = getPath(host, emptyGroupsPath);
  if (empty === undefined) return;
  membership.declareGroups(
    [...children(empty)].flatMap(({ data }) => (typeof data === "string" ? data : [])),
  );
}
