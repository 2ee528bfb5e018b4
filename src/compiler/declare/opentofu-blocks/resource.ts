/** @module Reads hand-written `resource "conn3x_…"` and `data "conn3x_…"` blocks. */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../../diagnostics/suggestions.ts";
import {
  type Attribute,
  type Block,
  type BlockLabel,
  type Expression,
  findAttribute,
} from "../../../lang/hcl/syntax-tree.ts";
import { dataSources } from "../../../resources/index.ts";
import { typeAddress } from "../../../values/address.ts";
import { isIdentifier } from "../../../values/lexical-rules.ts";
import { checkSettings } from "../../check/settings.ts";
import { findDirectDependencies, getReferencedAddress } from "../../lower/dependencies.ts";
import type { Resource } from "../../model.ts";
import { readSingleBlock } from "../body-reader.ts";
import { checkLifecycle } from "../conditions.ts";
import type { KindRegistry } from "../declaration.ts";
import { getReferencePath, readReferenceList } from "../reference-list.ts";
import { readLoginArgument } from "./login-argument.ts";
import { remoteStateSchema, remoteStateType } from "./remote-state-schema.ts";

export const resourceMetaArguments: readonly string[] = ["for_each", "count", "depends_on"];

/** Reads a `resource` or `data` block. Returns undefined after reporting invalid labels or an unknown type. */
export function declareResource(
  block: Block,
  kinds: KindRegistry,
  report: DiagnosticCallback,
): Resource | undefined {
  const labels = readResourceLabels(block, report);
  if (labels === undefined) return undefined;
  const [type, name] = labels;
  const isData = block.type === "data";
  const [known, category] = isData ? [dataSources, "data source"] : [kinds, "resource"];
  const schema = isData && type.value === remoteStateType ? remoteStateSchema : known.get(type.value)?.schema;
  if (schema === undefined) {
    report(
      errorDiagnostic(
        "unknown-resource-type",
        `Unknown ${category} type ${quoted(type.value)}`,
        `Conn3x has no ${category} of this type. ${suggestOrListChoices(type.value, [...known.keys()].sort())}`,
        { range: type },
      ),
    );
    return undefined;
  }
  const { meta, lifecycle, items } = splitResourceBody(block, report);
  const body = checkSettings(
    readLoginArgument({ ...block.body, items }, report),
    schema,
    { blockName: type.value, block, isResource: true },
    report,
  );
  const dependsOn = meta.get("depends_on");
  const dependencies: ReadonlyMap<string, Expression> =
    dependsOn === undefined ? new Map() : findDirectDependencies(readReferenceList(dependsOn, report));
  if (dependsOn !== undefined) reportCircuitNames(dependsOn, report);
  const enabled = findAttribute(lifecycle?.body, "enabled")?.expression;
  const typed = { type: type.value, ...(isData && { mode: "data" as const }) };
  return {
    ...typed,
    name: name.value,
    address: `${typeAddress(typed)}.${name.value}`,
    forEach: meta.get("for_each")?.expression,
    count: meta.get("count")?.expression,
    ...(enabled && { enabled }),
    body,
    dependsOn: [...dependencies.keys()],
    dependsOnRanges: dependencies,
    lifecycle: lifecycle?.body,
    origin: undefined,
    range: block.header,
  };
}

/** Returns the type and name labels of a resource block, or undefined after reporting invalid labels. */
export function readResourceLabels(
  { type: keyword, labels, header }: Block,
  report: DiagnosticCallback,
): readonly [BlockLabel, BlockLabel] | undefined {
  const [type, name, extra] = labels;
  if (type !== undefined && name !== undefined && extra === undefined && isIdentifier(name.value))
    return [type, name];
  report(
    errorDiagnostic(
      "invalid-block-labels",
      "Invalid resource block labels",
      `The block must have the form ${keyword} "type" "name" { … }. The name must start with a letter or underscore and may contain only letters, digits, underscores and dashes.`,
      { range: header },
    ),
  );
  return undefined;
}

/** Splits a resource body into its meta-arguments, its `lifecycle` block and the remaining items. */
function splitResourceBody({ body }: Block, report: DiagnosticCallback) {
  const meta = new Map<string, Attribute>();
  const lifecycles: Block[] = [];
  const items: (Attribute | Block)[] = [];
  for (const item of body.items) {
    if (item.kind === "attribute" && resourceMetaArguments.includes(item.name)) meta.set(item.name, item);
    else if (item.kind === "block" && item.type === "lifecycle") lifecycles.push(item);
    else items.push(item);
  }
  const lifecycle = readSingleBlock(lifecycles, "a resource", report);
  const repetition = (["count", "for_each"] as const).find((name) => meta.has(name));
  if (lifecycle !== undefined) checkLifecycle(lifecycle, repetition, report);
  return { meta, lifecycle, items };
}

/**
 * Reports `circuit.*`, `step.*` and `handler.*` references in the `depends_on` of a plain `resource` block. The block
 * is passed to OpenTofu unchanged, and OpenTofu cannot resolve them.
 */
export function reportCircuitNames({ expression }: Attribute, report: DiagnosticCallback): void {
  if (expression.kind !== "tuple") return;
  for (const item of expression.items) {
    const root = getReferencePath(item)?.[0];
    if (root !== "circuit" && root !== "step" && root !== "handler") continue;
    report(
      errorDiagnostic(
        "reference-not-allowed",
        `"${root}" cannot be used outside a circuit`,
        "Refer to the generated resource instead. Its name has the form CIRCUIT__STEP, as in conn3x_file.web__config.",
        { range: item },
      ),
    );
  }
}

/** Returns the addresses of the objects that a `depends_on` argument lists. */
export const readDependencyAddresses = (
  dependsOn: Attribute,
  report: DiagnosticCallback,
): readonly string[] =>
  readReferenceList(dependsOn, report).flatMap((item) =>
    getReferencePath(item)!.length > 1 ? [getReferencedAddress(item)] : [],
  );
