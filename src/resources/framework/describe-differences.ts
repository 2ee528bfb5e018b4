/** @module Obtains the descriptions of drift from a kind. */

import type { PlainObject } from "../../values/plain-data.ts";
import { type Difference, truncate } from "./drift-descriptions.ts";
import { withDefaults } from "./hook-requests.ts";
import type { StepKind } from "./kind.ts";

const maxDifferences = 200;
const maxSentenceLength = 600;

/**
 * Calls the `read.differences` hook for an attribute, and limits the number and length of the returned sentences.
 *
 * @param host the result of the read. Omit it if it is unavailable or must not be displayed.
 * @returns undefined if the attribute's own values should be shown instead
 */
export function describeDifferences(
  kind: StepKind,
  name: string,
  { expected, found }: { readonly expected: PlainObject; readonly found: PlainObject },
  host?: { readonly facts: unknown },
): readonly Difference[] | undefined {
  const hooks = kind.read.differences;
  if (hooks === undefined || !Object.hasOwn(hooks, name)) return undefined;
  const settings = withDefaults(kind, expected);
  const all = hooks[name]?.({
    expected: settings,
    found: withDefaults(kind, found),
    host: host && { facts: host.facts, settings },
  });
  if (all === undefined) return undefined;
  const listed = all
    .slice(0, maxDifferences)
    .map((one) => ({ ...one, text: truncate(one.text, maxSentenceLength).replace(/[\r\n]/g, " ") }));
  if (listed.length === all.length) return listed;
  const text = `There are ${all.length - listed.length} more differences.`;
  return [...listed, { text, ...(all[0]!.remedy !== undefined && { remedy: "They will be reverted." }) }];
}
