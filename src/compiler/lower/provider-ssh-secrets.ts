/**
 * @module Adds the SSH secrets from all `circuit` blocks to the provider configuration, which keeps them out of the
 * state.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { buildAt } from "./syntax-builder.ts";

/**
 * Merges several maps of SSH secrets into one expression for the provider's `circuit_logins` setting. Returns undefined
 * if the list is empty.
 */
export function mergeCircuitLogins(maps: readonly Expression[]): Expression | undefined {
  const [first, second] = maps;
  return first === undefined || second === undefined ? first : buildAt(first).call("merge", ...maps);
}

/**
 * Adds the `circuit_logins` setting, which holds SSH secrets, to the default provider block. Creates that block if
 * necessary.
 */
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
        "Conn3x generates this setting when a circuit has login secrets, which would overwrite the value that you set. Move the secrets to the circuit's ssh block or its hosts, and remove the setting from the provider block.",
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
