/** @module Reads host names, addresses and settings from the `hosts` argument without evaluating it. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import {
  checkHost,
  invalidHostNameError,
  isHostName,
  missingHostNameError,
  sharedSshSettings,
} from "../../host/login/index.ts";
import type { Expression, ObjectExpression } from "../../lang/hcl/syntax-tree.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { isNullLiteral, literalKey } from "./literal-expressions.ts";
import { toValidatorInput } from "./ssh-validator-input.ts";

/** The expressions that define one host. */
export interface HostDefinition {
  readonly address: Expression;
  readonly settings: ReadonlyMap<string, Expression>;
  readonly vars: Expression | undefined;
  readonly groups: Expression | undefined;
  readonly zone?: Expression | undefined;
}

/** Wraps `report` to add the host name to each diagnostic, if the host's key is a literal. */
export function reportForHost(key: Expression, report: DiagnosticCallback): DiagnosticCallback {
  const host = literalKey(key);
  return host === undefined ? report : (diagnostic) => report({ ...diagnostic, host });
}

/** Validates and reads a host that is written as an address or as an object literal. */
export function readHost(value: Expression, report: DiagnosticCallback): HostDefinition {
  if (value.kind === "parentheses") return readHost(value.inner, report);
  if (value.kind === "object") return readHostObject(value, report);
  checkHost(toValidatorInput(value), report);
  return { address: value, settings: new Map(), vars: undefined, groups: undefined };
}

/** Validates and reads a host that is written as an object. All keys of the object must be literals. */
export function readHostObject(value: ObjectExpression, report: DiagnosticCallback): HostDefinition {
  checkHost(toValidatorInput(value), report);
  const written = new Map(value.items.map((item) => [literalKey(item.key)!, item.value]));
  const settings = new Map([...written].filter(([name]) => sharedSshSettings.includes(name)));
  return {
    address: written.get("address") ?? buildAt(value).broken(),
    settings,
    vars: written.get("vars"),
    groups: written.get("groups"),
    zone: written.get("zone"),
  };
}

/** Reports literal host names that are null, invalid or duplicated. */
export function checkHostNames(hosts: ObjectExpression, report: DiagnosticCallback): void {
  const seen = new Set<string>();
  for (const { key } of hosts.items) {
    const name = literalKey(key);
    // Only `(null)` is a null key. Without parentheses, `null` is an ordinary name.
    if (key.kind === "parentheses" && isNullLiteral(key.inner))
      report(missingHostNameError({ range: key.inner }));
    if (name === undefined) continue;
    if (!isHostName(name)) report(invalidHostNameError(name, { range: key }));
    else if (seen.has(name)) {
      report(
        errorDiagnostic(
          "duplicate-host",
          `Duplicate host ${quoted(name)}`,
          "A host can be listed only once in a circuit. Remove or rename one of the entries.",
          {
            range: key,
          },
        ),
      );
    }
    seen.add(name);
  }
}
