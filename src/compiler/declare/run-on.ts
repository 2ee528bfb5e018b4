/**
 * @module Resolves `run_on`, the equivalent of Ansible's `delegate_to`. Its value is either a host name or an
 * object with connection settings.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { buildAllHosts } from "../calls/module-interface-names.ts";
import { describeLiteral } from "../check/literal-values.ts";
import { readHostObject } from "../hosts/host-definition.ts";
import type { HostSettingsSummary } from "../hosts/hosts.ts";
import {
  isKnownString,
  isNeverNull,
  isNullLiteral,
  literalKey,
  literalString,
} from "../hosts/literal-expressions.ts";
import {
  circuitHostTarget,
  externalHostTarget,
  inheritLogin,
  type SshTargetHost,
} from "../hosts/ssh-block.ts";
import { resolveExpression } from "../lower/resolve-references.ts";
import type { CircuitNameScope } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { findJumpHostSettings } from "./bastions.ts";

export interface RunOnOptions {
  /** The attributes that the value may have, if its type is known at compile time. */
  readonly attributes?: ReadonlySet<string> | undefined;
  /** The map in which names are looked up. The default is the circuit's own hosts. */
  readonly lookup?: Expression;
  /** The names of hosts in other circuits, to suggest for a misspelt name. */
  readonly otherNames?: readonly string[];
}

/**
 * Returns the host that `run_on` delegates a step to. Reports an error if the value is invalid.
 */
export function resolveRunOn(
  runOn: Expression,
  hosts: HostSettingsSummary,
  scope: CircuitNameScope,
  report: DiagnosticCallback,
  options: RunOnOptions = {},
): SshTargetHost {
  if (runOn.kind === "parentheses") return resolveRunOn(runOn.inner, hosts, scope, report, options);
  const { attributes, lookup, otherNames = [] } = options;
  const outside: SshTargetHost = {
    ...externalHostTarget(hosts, scope.host),
    address: (build) => build.broken(),
  };
  if (runOn.kind === "object" && runOn.items.every(({ key }) => literalKey(key) !== undefined)) {
    return { ...outside, ...resolveRunOnObject(runOn, scope, report) };
  }
  const kind = describeLiteral(runOn);
  if (kind !== undefined && kind !== "a string" && kind !== "an object") {
    report(
      errorDiagnostic(
        "invalid-run-on",
        `"run_on" cannot be ${kind}`,
        'The value must be the name of a host, a list of such names, or an object such as { address = "192.0.2.9" }. Omit run_on to run the step directly on each host.',
        { range: runOn },
      ),
    );
    return outside;
  }
  const text = literalString(runOn);
  if (text !== undefined && hosts.names !== undefined && !hosts.names.includes(text)) {
    report(
      errorDiagnostic(
        "unknown-host",
        `Unknown host ${quoted(text)}`,
        `No circuit has a host with this name. ${suggestOrListChoices(text, [...new Set([...hosts.names, ...otherNames])])} For a host outside the circuits, use an object such as { address = "192.0.2.9" }.`,
        { range: runOn },
      ),
    );
    return outside;
  }
  const resolved = resolveExpression(runOn, scope, report);
  const all = (build: SyntaxNodeBuilder) => lookup ?? buildAllHosts(scope.circuit, build);
  if (isKnownString(runOn)) return circuitHostTarget(hosts, (build) => build.index(all(build), resolved));
  // The value may be a host name, an object with an address, or null for the current host. The compiler cannot tell
  // which, so the generated expression handles all three.
  const here = buildAt(runOn);
  const named = here.index(all(here), here.call("coalesce", resolved, scope.hostName(here)));
  const target = here.call("try", named, resolved);
  // One unknown setting in an inherited login would make the result of `try` or `can` unknown. In a module, these
  // functions therefore receive only the address or the name.
  const namedAddress = here.object({ address: here.attributeOf(named, "address") });
  return {
    address: (build) =>
      build.attributeOf(hosts.areInherited ? here.call("try", namedAddress, resolved) : target, "address"),
    setting(name, build) {
      if (attributes?.has(name) === false && !hosts.settings.has(name)) return undefined;
      const value = build.attributeOf(hosts.areInherited ? resolved : target, name);
      return { expression: build.call("try", value, build.nullValue()), nonNull: false };
    },
    ...inheritLogin(hosts, (build) => {
      const name = build.attributeOf(named, "name");
      const host = build.index(all(build), build.call("try", name, scope.hostName(build)));
      return build.index(
        host,
        build.conditional(build.call("can", name), build.string("ssh"), build.string("circuit_ssh")),
      );
    }),
  };
}

function resolveRunOnObject(
  object: Expression & { readonly kind: "object" },
  scope: CircuitNameScope,
  report: DiagnosticCallback,
): SshTargetHost {
  const { address, settings, vars, groups, zone } = readHostObject(object, report);
  for (const [name, range] of Object.entries({ vars, groups, zone })) {
    if (range === undefined) continue;
    report(
      errorDiagnostic(
        "unsupported-run-on-setting",
        `"${name}" is not supported in run_on`,
        `In a step with run_on, "host" and "each" still refer to the original host, not to the host that the step is delegated to. Remove "${name}" from run_on, or set it on the original host.`,
        { range },
      ),
    );
  }
  const resolve = (expression: Expression) => resolveExpression(expression, scope, report);
  const resolved = new Map([...settings].map(([name, expression]) => [name, resolve(expression)]));
  const resolvedAddress = resolve(address);
  const isLocal = settings.has("transport") && literalString(settings.get("transport")!) === "local";
  return {
    address: () => resolvedAddress,
    setting: (name, build) => {
      const written = settings.get(name);
      // The controller's user is not the one with which the circuit logs in to its hosts.
      if (name === "user" && written === undefined && isLocal)
        return { expression: build.nullValue(), nonNull: true };
      return written === undefined || isNullLiteral(written)
        ? undefined
        : {
            expression: resolved.get(name)!,
            nonNull: isNeverNull(written),
            jumpHostSettings: findJumpHostSettings(written),
          };
    },
  };
}
