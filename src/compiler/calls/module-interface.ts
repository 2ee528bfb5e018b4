/**
 * @module Generates the variables, output and local values that let a module run on its caller's hosts and report
 * changes back to the caller.
 */

import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { DirectoryDeclarations } from "../declare/collect-declarations.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { inheritedHostsLocalName } from "../generated-names.ts";
import type { NormalisedHosts } from "../hosts/hosts.ts";
import { inheritedHosts } from "../hosts/inherited-login.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { NamedExpression, OutputBlock, VariableBlock } from "../model.ts";
import { buildExposedHandlers, listExposedHandlers } from "./exposed-handlers.ts";
import {
  callVariable,
  changesOutput,
  driftVariable,
  handlersOutput,
  hostNamesLocal,
  hostNameVariable,
  notifyVariable,
  whenVariable,
} from "./module-interface-names.ts";
import { buildCircuitChanges } from "./notify-triggers.ts";
import { generatePlainCallInterface } from "./plain-call-interface.ts";

/** The variables, local values and outputs that the compiler adds to a module that runs on its caller's hosts. */
export interface GeneratedModuleInterface {
  readonly variables: readonly VariableBlock[];
  readonly locals: readonly NamedExpression[];
  readonly outputs: readonly OutputBlock[];
}

/**
 * Generates the variables, local values and output that let this module run on its caller's hosts. Nothing is generated
 * if every `circuit` block in the module sets `hosts` itself.
 */
export function generateModuleInterface(own: DirectoryDeclarations): GeneratedModuleInterface {
  const called = own.circuits.filter(({ isCalled }) => isCalled);
  const [first] = called;
  if (first === undefined) return { variables: [], locals: [], outputs: [] };
  const range = first.block.header;
  const build = buildAt(range);
  const plain = { sensitive: false, ephemeral: false, isGenerated: true, range } as const;
  const variable = (name: string, description: string, defaultValue: Expression): VariableBlock => ({
    ...plain,
    name,
    description,
    type: undefined,
    default: defaultValue,
    nullable: true,
    validations: [],
  });
  const noCall = build.object({
    path: build.string(""),
    circuit: build.string(first.name),
    names: build.tuple([]),
    // The `revisions` output of a call outside a circuit needs the changes of nested modules.
    notifies: build.keyword(true),
    restored_by: build.nullValue(),
    hosts: build.object({}),
  });
  const description =
    "Internal. The step revisions that trigger the handlers of the calling circuit, keyed by host name.";
  const notifications = variable(
    notifyVariable,
    "Internal. The changes that trigger the exposed handlers. The calling circuit sets this variable.",
    build.object({}),
  );
  const handlers: OutputBlock = {
    ...plain,
    name: handlersOutput,
    description: "Internal. The settings of the exposed handlers, for the calling circuit.",
    expression: buildExposedHandlers(called, build),
  };
  const exposesHandlers = listExposedHandlers(called).length > 0;
  const plainCall = generatePlainCallInterface(own);
  const hosts = build.path("var", callVariable, "hosts");
  const names = build.path("var", callVariable, "names");
  return {
    variables: [
      ...(plainCall?.variables ?? []),
      variable(
        callVariable,
        "Internal. The hosts and their login settings. The calling circuit sets this variable.",
        noCall,
      ),
      variable(
        whenVariable,
        "Internal. Whether the module applies to each host, keyed by host name. The calling circuit sets this variable.",
        build.object({}),
      ),
      variable(
        driftVariable,
        "Internal. The default drift mode of the steps, keyed by host name. The calling circuit sets this variable.",
        build.object({}),
      ),
      ...(exposesHandlers ? [notifications] : []),
    ],
    locals: [
      ...(plainCall?.locals ?? []),
      {
        name: inheritedHostsLocalName,
        expression: plainCall ? build.call("merge", hosts, plainCall.hosts) : hosts,
        range,
      },
      {
        name: hostNamesLocal,
        expression: plainCall ? build.call("concat", names, plainCall.names) : names,
        range,
      },
    ],
    outputs: [
      ...(plainCall?.outputs ?? []),
      { ...plain, name: changesOutput, description, expression: buildChangesByHost(called, build) },
      ...(exposesHandlers ? [handlers] : []),
    ],
  };
}

/**
 * Builds the `conn3x_changes` output, which reports each host's changes so that the caller can trigger its handlers. Of
 * the module's `circuit` blocks, only the selected block has instances and affects the result.
 */
const buildChangesByHost = (circuits: readonly CircuitDeclaration[], build: SyntaxNodeBuilder): Expression =>
  build.forObject({
    keyName: hostNameVariable,
    valueName: "host",
    collection: build.path("local", inheritedHostsLocalName),
    key: build.path(hostNameVariable),
    value: build.object(buildCircuitChanges(build.path(hostNameVariable), circuits, build)),
    condition: build.path("var", callVariable, "notifies"),
  });

/**
 * Builds the host map for a `circuit` block that omits `hosts` and is called as a module. It evaluates to the caller's
 * hosts, or to an empty map if the caller selects a different block.
 *
 * @param circuits all `circuit` blocks in the same directory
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
  // This lookup fails if the caller's `circuit` argument names a block that the module does not have. The compiler
  // cannot catch that mistake in a remote module, because OpenTofu downloads it later.
  const isChosen = build.index(
    { ...build.object({}), items: choices },
    build.path("var", callVariable, "circuit"),
  );
  return {
    expression: build.forObject({
      valueName: "name",
      collection: build.path("local", hostNamesLocal),
      key: build.path("name"),
      value: build.index(build.path("local", inheritedHostsLocalName), build.path("name")),
      ...(choices.length > 1 && { condition: isChosen }),
    }),
    ...inheritedHosts,
  };
}
