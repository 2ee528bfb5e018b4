/**
 * @module Generates the variables `hosts` and `ssh` and the output `revisions`, through which a `module` block outside
 * a circuit uses a circuit module. A calling circuit omits them, because it has already resolved its logins.
 */

import type { SourceRange } from "../../diagnostics/source.ts";
import { hostNamePattern, sharedSshSettings } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { DirectoryDeclarations } from "../declare/collect-declarations.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { withKeptHostFirst } from "../lower/host-order.ts";
import { parseGeneratedExpression } from "../lower/parse-generated-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { NamedExpression, OutputBlock, VariableBlock } from "../model.ts";
import { callVariable, hostNameVariable, sshSettingsLocal } from "./module-interface-names.ts";
import { buildCircuitChanges } from "./notify-triggers.ts";

interface PlainCallInterface {
  readonly variables: readonly VariableBlock[];
  readonly locals: readonly NamedExpression[];
  readonly outputs: readonly OutputBlock[];
  /** The hosts with their logins, in the form in which a calling circuit passes them. */
  readonly hosts: Expression;
  /** The host names in alphabetical order, after the host that keeps the `run_once` steps. */
  readonly names: Expression;
}

// An omitted `hosts` is null, because an empty map is a valid fleet. Unlike `coalesce`, `merge` converts no types.
const givenHosts = "merge(var.hosts, {})";

// Each setting has its own `try`, so that an unknown or sensitive value does not affect the others. `coalesce` fails for
// null, which is the value of an omitted optional attribute.
const hostsWithLogins = `{ for name, host in ${givenHosts} : name => {
  name    = name
  address = try(host.address, host)
  port    = try(host.port, null)
  vars    = try(coalesce(host.vars), {})
  groups  = try([for group in host.groups : group], [])
  ssh = merge(
    var.ssh,
    { for key in try(keys(host), []) : key => try(coalesce(host[key]), var.ssh[key], null) if contains(local.${sshSettingsLocal}, key) },
    { address = try(host.address, host) }
  )
  circuit_ssh = var.ssh
} }`;

type ValidationRule = readonly [condition: string, message: string];

/** The variables have no object types, because a conversion would silently drop a misspelt setting. */
function rejectOtherKeys(keys: string, allowed = `local.${sshSettingsLocal}`): ValidationRule {
  const others = `setsubtract(${keys}, ${allowed})`;
  return [
    `length(${others}) == 0`,
    `Unsupported SSH setting: \${join(", ", ${others})}. Use the names in the provider's ssh block.`,
  ];
}

const hostsRules: readonly ValidationRule[] = [
  [
    `var.hosts != null || var.${callVariable}.path != ""`,
    'The hosts argument is required. Set it to a map such as { web1 = \\"192.0.2.5\\" }.',
  ],
  [
    `can([for name in keys(${givenHosts}) : regex("${hostNamePattern}", name)]) && can([for host in ${givenHosts} : regex(".", try(host.address, host))])`,
    "The hosts must map names (letters, digits, dots, underscores and dashes) to addresses, or to objects with an address.",
  ],
  rejectOtherKeys(
    "flatten([for name in try(keys(var.hosts), []) : try(keys(var.hosts[name]), [])])",
    `concat(["address", "vars", "groups", "zone"], local.${sshSettingsLocal})`,
  ),
];

/**
 * Generates the interface of a module whose circuit has no hosts. The module's own declarations take precedence.
 *
 * @returns undefined if the module has several circuits, or its own variable named `hosts` or `ssh`
 */
export function generatePlainCallInterface(own: DirectoryDeclarations): PlainCallInterface | undefined {
  const [circuit, second] = own.circuits;
  if (circuit === undefined || second !== undefined) return undefined;
  if (own.variables.some(({ name }) => name === "hosts" || name === "ssh")) return undefined;
  const range = circuit.block.header;
  const build = buildAt(range);
  const settings = build.call("split", build.string(" "), build.string(sharedSshSettings.join(" ")));
  return {
    variables: [
      {
        ...buildVariable(
          "hosts",
          "The hosts to configure, keyed by name. Each is an address, or an object with an address and optional vars, groups and SSH settings.",
          hostsRules,
          range,
        ),
        default: build.nullValue(),
        nullable: true,
      },
      buildVariable(
        "ssh",
        "The SSH settings for all hosts, such as user and become. Set secrets in the provider's ssh block to keep them out of the state.",
        [rejectOtherKeys("keys(var.ssh)")],
        range,
      ),
    ],
    locals: [{ name: sshSettingsLocal, expression: settings, range }],
    outputs: own.outputs.some(({ name }) => name === "revisions") ? [] : [buildRevisionsOutput(circuit)],
    hosts: parseGeneratedExpression(hostsWithLogins, range),
    names: withKeptHostFirst(
      circuit.name,
      build.call("keys", parseGeneratedExpression(givenHosts, range)),
      build,
    ),
  };
}

const flags = { sensitive: false, ephemeral: false, isGenerated: true } as const;

const buildVariable = (
  name: string,
  description: string,
  rules: readonly ValidationRule[],
  range: SourceRange,
): VariableBlock => ({
  ...flags,
  name,
  description,
  type: undefined,
  default: buildAt(range).object({}),
  nullable: false,
  validations: rules.map(([condition, message]) => ({
    condition: parseGeneratedExpression(condition, range),
    message: parseGeneratedExpression(`"${message}"`, range),
    range,
  })),
  range,
});

function buildRevisionsOutput(circuit: CircuitDeclaration): OutputBlock {
  const range = circuit.block.header;
  const build = buildAt(range);
  const host = build.path(hostNameVariable);
  const { revisions } = buildCircuitChanges(host, [circuit], build);
  return {
    ...flags,
    name: "revisions",
    description: "A string for each host that changes whenever a step changes that host. Use it in triggers.",
    expression: build.forObject({
      keyName: hostNameVariable,
      valueName: "host",
      collection: parseGeneratedExpression(givenHosts, range),
      key: host,
      // Sorting keeps the value when steps are reordered.
      value: build.call("sha256", build.call("jsonencode", build.call("sort", revisions))),
    }),
    range,
  };
}
