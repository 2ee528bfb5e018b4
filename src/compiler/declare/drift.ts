/** @module Validates the `drift` block of a step, which becomes a nested block of the compiled resource. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { explainIgnoreRestriction, ignorableSettings } from "../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { checkSettings } from "../check/settings.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { ResourceTypeDeclaration } from "./declaration.ts";

/**
 * Validates a `drift` block, including each setting name in its `ignore` list.
 *
 * @returns the block without invalid items, or undefined if the step's resource type does not support drift detection
 */
export function checkDrift(
  drift: Block,
  kind: ResourceTypeDeclaration,
  report: DiagnosticCallback,
): Block | undefined {
  const schema = kind.schema.blocks.drift;
  if (schema === undefined) {
    report(
      errorDiagnostic(
        "unsupported-drift-setting",
        `"drift" is not supported for "${kind.name}"`,
        "This kind of step does not read any of its settings from the host, so it cannot detect drift. Remove the block.",
        { range: drift.header },
      ),
    );
    return undefined;
  }
  const body = checkSettings(drift.body, schema, { blockName: "drift", block: drift }, report);
  checkIgnored(drift, kind, report);
  return { ...drift, body };
}

function checkIgnored(drift: Block, kind: ResourceTypeDeclaration, report: DiagnosticCallback): void {
  const ignore = drift.body.items.find((item) => item.kind === "attribute" && item.name === "ignore");
  if (ignore?.kind !== "attribute" || ignore.expression.kind !== "tuple") return;
  for (const item of ignore.expression.items) {
    const name = literalString(item);
    const problem = name === undefined ? undefined : explainNotIgnorable(name, kind.schema);
    if (name === undefined || problem === undefined) continue;
    report(
      errorDiagnostic("setting-cannot-be-ignored", `Setting ${quoted(name)} cannot be ignored`, problem, {
        range: item,
      }),
    );
  }
}

function explainNotIgnorable(name: string, schema: BlockSchema): string | undefined {
  const reason = explainIgnoreRestriction(schema, name);
  if (reason === undefined) return undefined;
  const ignorable = ignorableSettings(schema);
  const choice = Object.hasOwn(schema.attributes, name)
    ? suggestOrListChoices("", ignorable)
    : suggestOrListChoices(name, ignorable);
  return `${quoted(name)} ${reason} ${choice}`;
}
