/**
 * @module Adds the login secrets of all circuits to the provider's configuration.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { buildAt } from "./syntax-builder.ts";

/** Merges maps of `circuit_logins` entries into one expression. Returns undefined if the list is empty. */
export function mergeCircuitLogins(maps: readonly Expression[]): Expression | undefined {
  const [first, second] = maps;
  return first === undefined || second === undefined ? first : buildAt(first).call("merge", ...maps);
}

/** Adds `circuit_logins` to the provider block that has no alias, and creates that block if necessary. */
export function withCircuitLogins(
  providers: readonly Block[],
  logins: Expression | undefined,
  report: DiagnosticCallback,
): readonly Block[] {
  if (logins === undefined) return providers;
  const attribute = buildAt(logins).attribute("circuit_logins", logins);
  const main = providers.find((block) => !findAttribute(block, "alias"));
  if (main === undefined) return [...providers, buildProviderBlock(attribute)];
  const own = findAttribute(main, "circuit_logins");
  if (own !== undefined) {
    report(
      errorDiagnostic(
        "circuit-logins-conflict",
        'Conflicting "circuit_logins" setting',
        "Conn3x generates this setting when a circuit has login secrets, and would overwrite this value. Move the secrets to the circuit's ssh block or its hosts, and remove the setting from the provider block.",
        { range: own.nameRange },
      ),
    );
  }
  const whole = { ...main, body: { ...main.body, items: [...main.body.items, attribute] } };
  return providers.map((block) => (block === main ? whole : block));
}

/** Builds a `provider "conn3x"` block with the given arguments. */
export function buildProviderBlock(...items: readonly Attribute[]): Block {
  const build = buildAt(items[0]!);
  const block = build.block("provider", items);
  const { file, start, end } = block;
  return { ...block, labels: [{ value: "conn3x", quoted: true, file, start, end }] };
}

const findAttribute = ({ body }: Block, name: string): Attribute | undefined =>
  body.items.find((item): item is Attribute => item.kind === "attribute" && item.name === name);
