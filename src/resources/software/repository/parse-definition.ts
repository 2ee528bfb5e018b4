/** @module Derives the settings of a repository step from its file during an import. */

import type { PartialValues } from "../../framework/index.ts";
import type { RepositoryFileFormat } from "./formats.ts";
import type { RepositorySettings } from "./schema.ts";

/** Parses `Name: value` and `name=value` lines, keyed by the name in lower case. A URL on its own line is no field. */
const parseFields = (text: string): ReadonlyMap<string, readonly [name: string, value: string]> =>
  new Map(
    [...text.matchAll(/^([A-Za-z][\w-]*) *(?::(?!\/)|=) *(.*)$/gm)].map(([, name, value]) => [
      name!.toLowerCase(),
      [name!, value!.trim()],
    ]),
  );

/**
 * Returns the settings that reproduce the fields of a repository file. Fields without a setting of their own become
 * `options`. That includes the path of the signing key, so the key file stays externally managed.
 *
 * @param definition the content of the file without its `enabled` field
 */
export function parseDefinition(
  format: RepositoryFileFormat,
  { name, url }: { readonly name: string; readonly url: string },
  definition: string,
): PartialValues<RepositorySettings> {
  const found = parseFields(definition);
  const readWords = (field: string) => found.get(field)?.[1].match(/\S+/g) ?? null;
  const settings = {
    suites: readWords("suites"),
    components: readWords("components"),
    architectures: readWords("architectures"),
  };
  const trusted = found.get("trusted")?.[1] === "yes" || found.get("gpgcheck")?.[1] === "0";
  const withoutKey = { key: null, key_url: null, key_checksum: null, key_name: null };
  const generated = parseFields(
    format.render({ ...settings, ...withoutKey, name, url, trusted, options: null }),
  );
  const options = [
    ...[...found]
      .filter(([key, field]) => generated.get(key)?.join() !== field.join())
      .map(([, field]) => field),
    ...[...generated].filter(([key]) => !found.has(key)).map(([, [field]]) => [field, ""] as const),
  ];
  return {
    ...settings,
    trusted: trusted || null,
    options: options.length === 0 ? null : Object.fromEntries(options),
  };
}
