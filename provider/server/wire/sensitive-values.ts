/** @module Reads the argument with which a compiled circuit reports its sensitive values, because the protocol does not. */
import { isEntries } from "../../../src/values/compact-entries.ts";
import { getFields, isElements } from "../../../src/values/nested-values.ts";
import { at, type Path } from "../../../src/values/path.ts";
import { sensitiveValuesName } from "../../../src/values/schema/attribute-flags.ts";
import {
  collectStrings,
  findRegisteredSecrets,
  registerSensitiveSettings,
} from "../../../src/values/secrets/secret-registry.ts";
import { isNull, nullValue, objectValue, type Value } from "../../../src/values/value.ts";

/** Removes the argument from a configuration, registers its secrets, and returns their paths as the embedded engine does. */
export function extractSensitiveValues(config: Value): { config: Value; sensitivePaths?: readonly Path[] } {
  const fields = getFields(config);
  const reported = fields?.get(sensitiveValuesName);
  if (fields === undefined || reported === undefined || isNull(reported)) return { config };
  const sensitivePaths = [...(getFields(reported) ?? [])].flatMap(([name, { data: parts }]) => {
    const setting = fields.get(name);
    if (setting === undefined || !isElements(parts) || parts.length === 0) return [];
    const secrets = parts.flatMap(({ data }) => (typeof data === "string" ? listSecrets(data) : []));
    registerSensitiveSettings(secrets);
    return narrowPath(at(name), setting, secrets);
  });
  return {
    config: objectValue(new Map(fields).set(sensitiveValuesName, nullValue(reported.type))),
    sensitivePaths,
  };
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
