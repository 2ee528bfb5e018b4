/**
 * @module Collects the secrets in requests (values at sensitive paths) and masks them in logs and diagnostics. Diagnostics may
 * quote a program's output, and engines print them unchanged.
 */

import { type Diagnostic, maskShortReason } from "../../diagnostics/diagnostic.ts";
import { createRedactor, type SessionPool } from "../../host/ssh/index.ts";
import { memoize } from "../../values/memoize.ts";
import { at, type Path, within } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { registerSensitiveSettings, secretParts, textsOf } from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";
import { getPath, isElements, isEntries } from "../../values/walk.ts";

export interface Secrets {
  /**
   * Learns the values at sensitive paths, for as long as the provider lives.
   *
   * @param paths sensitive paths in addition to those of the schema
   * @returns them all, for {@link hide}
   */
  learn(schema: BlockSchema, object: Value, paths?: readonly Path[]): readonly string[];
  /** @param own secrets of the request that they answer, which are left out whatever their size is */
  hide(diagnostics: readonly Diagnostic[], own?: readonly string[]): readonly Diagnostic[];
}

const loginPath = at("ssh");

/** What a diagnostic shows instead of a secret. */
const mask = "(sensitive value)";

/**
 * Characters of a secret that diagnostics about other objects are searched for: shorter ones are words of theirs, such as
 * `true` in a command's environment, and what is much longer is not quoted as a whole.
 */
const sought = { least: 8, most: 64 * 1024 };

/** @param lacksSensitivePaths whether requests do not identify their sensitive settings, so that every setting is searched */
export function createSecrets(
  { conceal, maskLogins = (text) => text }: Pick<SessionPool, "conceal" | "maskLogins">,
  lacksSensitivePaths = false,
): Secrets {
  const everywhere = createRedactor(mask);
  /** Learned and not looked for yet: most runs have nothing to report. */
  const learned = new Set<string>();
  return {
    learn(schema, object, paths = []) {
      const values = paths
        .map((path) => getPath(object, path))
        .filter((value): value is Value => value !== undefined && value.data !== null);
      // A login that is only in the state was not evaluated in this run.
      const login = paths.flatMap((path) => (within(path, loginPath) ? (getPath(object, path) ?? []) : []));
      registerSensitiveSettings(login.flatMap(textsOf));
      addSensitive(sensitivePart(schema), object, values);
      const texts = [
        ...values.flatMap(textsOf),
        ...(lacksSensitivePaths ? secretParts(textsOf(object)) : []),
      ];
      if (conceal !== undefined) for (const text of [...texts, ...secretParts(texts)]) conceal(text);
      for (const text of texts) {
        if (text.length >= sought.least && text.length <= sought.most) learned.add(text);
      }
      return texts;
    },
    hide(diagnostics, own = []) {
      if (diagnostics.length === 0) return diagnostics;
      for (const text of learned) everywhere.add(text);
      learned.clear();
      const here = createRedactor(mask);
      for (const text of [...own, ...secretParts(own)]) here.add(text);
      const without = (text: string): string => everywhere.conceal(here.conceal(text));
      return diagnostics.map((diagnostic) => {
        const [summary, detail] = [without(diagnostic.summary), maskLogins(without(diagnostic.detail))];
        const isClean = summary === diagnostic.summary && detail === diagnostic.detail;
        const masked = isClean ? diagnostic : { ...diagnostic, summary, detail };
        return maskShortReason(masked, (text) => maskLogins(without(text)));
      });
    },
  };
}

/** What of a schema is sensitive: its attributes, and the blocks in which something is. */
interface SensitivePart {
  readonly names: readonly string[];
  readonly blocks: readonly { readonly name: string; readonly part: SensitivePart }[];
}

const sensitivePart = memoize(
  (schema: BlockSchema): SensitivePart => ({
    names: Object.entries(schema.attributes).flatMap(([name, { sensitive }]) => (sensitive ? [name] : [])),
    blocks: Object.entries(schema.blocks).flatMap(([name, block]) => {
      const inner = sensitivePart(block);
      return inner.names.length + inner.blocks.length === 0 ? [] : [{ name, part: inner }];
    }),
  }),
);

/** Adds the values at the sensitive paths of a block; of a repeated one, in each of its elements. */
function addSensitive({ names, blocks }: SensitivePart, { data }: Value, found: Value[]): void {
  if (isElements(data)) {
    for (const element of data) addSensitive({ names, blocks }, element, found);
    return;
  }
  if (!isEntries(data)) return;
  for (const name of names) {
    const value = data.get(name);
    if (value !== undefined && value.data !== null) found.push(value);
  }
  for (const { name, part } of blocks) {
    const value = data.get(name);
    if (value !== undefined) addSensitive(part, value, found);
  }
}
