/** @module Reads the compiler metadata with which a compiled circuit reports its sensitive values, because the protocol does not. */
import { isEntries } from "../../../src/values/compact-entries.ts";
import {
  getFields,
  isElements,
  type ResourceAttributesAndBlocks,
} from "../../../src/values/nested-values.ts";
import { at, type Path } from "../../../src/values/path.ts";
import {
  collectStrings,
  findRegisteredSecrets,
  registerSensitiveSettings,
} from "../../../src/values/secrets/secret-registry.ts";
import { isNull, type Value } from "../../../src/values/value.ts";

/** Registers the reported secrets, and returns their paths in a configuration as the embedded engine does. */
export function registerSensitiveValues(
  reported: Value | undefined,
  fields: ResourceAttributesAndBlocks,
): { readonly sensitivePaths?: readonly Path[] } {
  if (reported === undefined || isNull(reported)) return {};
  const sensitivePaths = [...(getFields(reported) ?? [])].flatMap(([name, { data: parts }]) => {
    const setting = fields.get(name);
    if (setting === undefined || !isElements(parts) || parts.length === 0) return [];
    const secrets = parts.flatMap(({ data }) => (typeof data === "string" ? listSecrets(data) : []));
    registerSensitiveSettings(secrets);
    return narrowPath(at(name), setting, secrets);
  });
  return { sensitivePaths };
}

/** A collection is reported if any element is sensitive, so its other elements only count if none has a known secret. */
function listSecrets(json: string): readonly string[] {
  const strings: string[] = [];
  JSON.parse(json, (_, value) => void (/string|number/.test(typeof value) && strings.push(String(value))));
  const known = strings.filter((one) => findRegisteredSecrets([one]).length > 0);
  return known.length > 0 ? known : strings;
}

/** Returns the paths of the elements that contain a secret, or the path of the whole value if there are none. */
function narrowPath(path: Path, { data, type }: Value, secrets: readonly string[]): readonly Path[] {
  const elements = isElements(data)
    ? data.map((value, index) => [{ index }, value] as const)
    : [...(isEntries(data) ? data : [])].map(
        ([key, value]) => [type.kind === "map" ? { key } : { attribute: key }, value] as const,
      );
  const found = elements
    .filter(([, value]) =>
      collectStrings(value).some((text) => secrets.some((secret) => text.includes(secret))),
    )
    .flatMap(([step, value]) => narrowPath([...path, step], value, secrets));
  return found.length > 0 && type.kind !== "set" ? found : [path];
}
