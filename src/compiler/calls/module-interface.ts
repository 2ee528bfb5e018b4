/**
 * @module What a directory with circuits without hosts gets from the compiler: its side of the interface, and the hosts of
 * each such circuit.
 */

import { jumpHostSecrets, jumpHostSettingNames, plainSettings } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import type { NormalisedHosts } from "../hosts/hosts.ts";
import { type Builder, buildAt } from "../lower/build.ts";
import type { NamedExpression, Output, Variable } from "../model.ts";
import { inheritedHostsLocalName } from "../names.ts";
import { buildCircuitChanges } from "./changes.ts";
import { callVariable, changesOutput, hostNameVariable, whenVariable } from "./interface.ts";

export interface ModuleInterface {
  readonly variables: readonly Variable[];
  readonly locals: readonly NamedExpression[];
  readonly outputs: readonly Output[];
}

/** The generated declarations of a directory; none where all of its circuits have hosts. */
export function generateModuleInterface(circuits: readonly CircuitDeclaration[]): ModuleInterface {
  const called = circuits.filter(({ isCalled }) => isCalled);
  const [first] = called;
  if (first === undefined) return { variables: [], locals: [], outputs: [] };
  const range = first.block.header;
  const build = buildAt(range);
  const plain = { sensitive: false, ephemeral: false, range };
  const variable = (name: string, description: string, defaultValue: Expression): Variable => ({
    ...plain,
    name,
    description,
    type: undefined,
    default: defaultValue,
    nullable: true,
    validations: [],
  });
  const noCall = build.object({
    circuit: build.string(first.name),
    names: build.tuple([]),
    notifies: build.keyword(false),
    hosts: build.object({}),
  });
  const description =
    "The step revisions that trigger the handlers of the calling circuit, keyed by host name.";
  return {
    variables: [
      variable(
        callVariable,
        "The hosts and their login settings. The calling circuit sets this variable.",
        noCall,
      ),
      variable(
        whenVariable,
        "Whether the module applies to each host, keyed by host name. The calling circuit sets this variable.",
        build.object({}),
      ),
    ],
    locals: [{ name: inheritedHostsLocalName, expression: buildInheritedHosts(build), range }],
    outputs: [{ ...plain, name: changesOutput, description, expression: buildChangesByHost(called, build) }],
  };
}

/** The given hosts with every setting in their logins: null where no caller sets it. */
function buildInheritedHosts(build: Builder): Expression {
  const unset = build.object({
    ...Object.fromEntries([...plainSettings, "login"].map((name) => [name, build.nullValue()])),
    bastion: build.tuple([]),
  });
  const ssh = build.call("merge", unset, build.path("host", "ssh"));
  return build.forObject({
    keyName: "name",
    valueName: "host",
    collection: build.path("var", callVariable, "hosts"),
    key: build.path("name"),
    value: build.call("merge", build.path("host"), build.object({ ssh })),
  });
}

/** Circuits that are not chosen have no instances, and so add nothing. */
const buildChangesByHost = (circuits: readonly CircuitDeclaration[], build: Builder): Expression =>
  build.forObject({
    keyName: hostNameVariable,
    valueName: "host",
    collection: build.path("local", inheritedHostsLocalName),
    key: build.path(hostNameVariable),
    value: build.object(buildCircuitChanges(build.path(hostNameVariable), circuits, build)),
    condition: build.path("var", callVariable, "notifies"),
  });

/**
 * The hosts of a circuit without `hosts`: those of the call, or none when that chooses another circuit.
 *
 * @param circuits all of its directory
 */
export function buildCalledCircuitHosts(
  circuit: CircuitDeclaration,
  circuits: Iterable<CircuitDeclaration>,
): NormalisedHosts {
  const build = buildAt(circuit.nameRange);
  const choices = [...circuits].map(({ name }) => ({
    key: build.string(name),
    value: build.keyword(name === circuit.name),
  }));
  // An index fails for a choice that is none of them. The compiler cannot check that of a module which the engine fetches.
  const isChosen = build.index(
    { ...build.object({}), items: choices },
    build.path("var", callVariable, "circuit"),
  );
  return {
    expression: build.forObject({
      valueName: "name",
      collection: build.path("var", callVariable, "names"),
      key: build.path("name"),
      value: build.index(build.path("local", inheritedHostsLocalName), build.path("name")),
      ...(choices.length > 1 && { condition: isChosen }),
    }),
    areGiven: true,
    settings: new Set(),
    certain: new Set(),
    secrets: [],
    jumpHostSettings: new Set(jumpHostSettingNames.filter((name) => !jumpHostSecrets.includes(name))),
    names: undefined,
  };
}
