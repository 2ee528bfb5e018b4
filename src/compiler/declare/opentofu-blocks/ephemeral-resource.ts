/** @module Reads `ephemeral "conn3x_…"` blocks. */

import { type DiagnosticCallback, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../../diagnostics/suggestions.ts";
import { type Block, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { ephemeralResourceTypes } from "../../../secrets/index.ts";
import { checkSettings } from "../../check/settings.ts";
import type { EphemeralResource } from "../../ephemeral-model.ts";
import { findDirectDependencies } from "../../lower/dependencies.ts";
import { externalEngineBlocks } from "../../source/unsupported-blocks.ts";
import { readReferenceList } from "../reference-list.ts";
import { readResourceLabels, reportCircuitNames } from "./resource.ts";

const metaArguments: readonly string[] = ["for_each", "count", "depends_on", "provider"];

/** Reads an `ephemeral` block. Returns undefined after reporting invalid labels or an unknown type. */
export function declareEphemeralResource(
  block: Block,
  report: DiagnosticCallback,
): EphemeralResource | undefined {
  const labels = readResourceLabels(block, report);
  if (labels === undefined) return undefined;
  const [type, name] = labels;
  const schema = ephemeralResourceTypes.get(type.value)?.schema;
  if (schema === undefined) {
    report(
      errorDiagnostic(
        "unknown-resource-type",
        `Unknown ephemeral resource type ${quoted(type.value)}`,
        `Conn3x has no ephemeral resource of this type. ${suggestOrListChoices(type.value, [...ephemeralResourceTypes.keys()].sort())}`,
        { range: type },
      ),
    );
    return undefined;
  }
  const items = block.body.items.filter((item) =>
    item.kind === "block" ? !externalEngineBlocks.includes(item.type) : !metaArguments.includes(item.name),
  );
  const dependsOn = findAttribute(block.body, "depends_on");
  const dependencies = findDirectDependencies(
    dependsOn === undefined ? [] : readReferenceList(dependsOn, report),
  );
  if (dependsOn !== undefined) reportCircuitNames(dependsOn, report);
  return {
    type: type.value,
    name: name.value,
    address: `ephemeral.${type.value}.${name.value}`,
    forEach: findAttribute(block.body, "for_each")?.expression,
    count: findAttribute(block.body, "count")?.expression,
    provider: findAttribute(block.body, "provider")?.expression,
    body: checkSettings({ ...block.body, items }, schema, { blockName: type.value, block }, report),
    dependsOn: [...dependencies.keys()],
    dependsOnRanges: dependencies,
    range: block.header,
  };
}
