/**
 * @module Decides whether drift in a setting is reverted or left alone, as with `drift.ignore` (rules D1–D6).
 * If drift is left alone, the value on the host replaces the configured value before planning. Merely skipping the
 * comparison would not be enough, because an update to another setting would then overwrite the value on the host.
 */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import { findClosestName, suggestName } from "../diagnostics/suggestions.ts";
import { getFields, isWhollyKnown, type ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { at } from "../values/path.ts";
import { isPlainObject, toPlain } from "../values/plain-data.ts";
import {
  explainIgnoreRestriction,
  ignorableSettings,
  writeOnlySettings,
} from "../values/schema/attribute-flags.ts";
import { attributeEntries, type BlockSchema, isConfigurable } from "../values/schema/schema.ts";
import { isNull, type Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import { containsPlaceholder, isContentPlaceholder } from "./content-placeholder.ts";
import { isEquivalentValue } from "./proposed-new-state.ts";

export type DriftMode = "enabled" | "warn" | "disabled";

/** The settings of a resource's `drift` block, which controls whether changes made outside Conn3x are reverted. */
export interface DriftPolicy {
  readonly mode: DriftMode;
  /** The names of the settings whose drift is never reverted, similar to `ignore_changes`. */
  readonly ignore: ReadonlySet<string>;
}

const defaultDriftPolicy: DriftPolicy = { mode: "enabled", ignore: new Set() };

/** Parses a resource's `drift` block. If the block is absent or unknown, the default is to revert all drift. */
export function parseDriftPolicy(object: ResourceAttributesAndBlocks): DriftPolicy {
  const block = object.get("drift");
  const plain = block === undefined ? null : toPlain(block);
  if (!isPlainObject(plain)) return defaultDriftPolicy;
  const { mode, ignore } = plain;
  return {
    mode: mode === "warn" || mode === "disabled" ? mode : "enabled",
    ignore: new Set(Array.isArray(ignore) ? ignore.filter((name) => typeof name === "string") : []),
  };
}

/** Returns the drift mode of a configured or stored object that is not null. */
export const getDriftMode = (object: Value): DriftMode => parseDriftPolicy(getFields(object)!).mode;

/**
 * Returns the names in `drift.ignore`, and those of the settings that give the same value in another form. Ignoring `content`
 * thus also covers a file's `source` and `secret_content` (rule D2).
 *
 * @param stored the object whose flags show which secrets are in use. A step that switches to a secret must write it once.
 */
export function listIgnoredSettings(
  schema: BlockSchema,
  object: ResourceAttributesAndBlocks,
  stored = object,
): ReadonlySet<string> {
  const { ignore } = parseDriftPolicy(object);
  if (ignore.size === 0) return ignore;
  const groups = new Set([...ignore].flatMap((name) => schema.attributes[name]?.oneOf ?? []));
  const alternatives = attributeEntries(schema).flatMap(([name, { oneOf, identity, writeOnly }]) => {
    const isAlternative = oneOf !== undefined && groups.has(oneOf) && !identity;
    const isUnusedSecret = writeOnly !== undefined && isNull(stored.get(writeOnly)!);
    return isAlternative && !isUnusedSecret && isReadFromHost(schema, name) ? name : [];
  });
  return ignore.union(new Set(alternatives));
}

/** Checks whether a refresh reads a setting, or an attribute that reports its drift. */
const isReadFromHost = (schema: BlockSchema, setting: string): boolean =>
  attributeEntries(schema).some(
    ([name, { observed, follows }]) => observed && (name === setting || follows?.includes(setting)),
  );

/** The configuration to plan with. Settings whose drift is ignored are set to their current values on the host. */
export interface ConfigWithIgnoredDrift {
  readonly config: ResourceAttributesAndBlocks;
  /** The names of the settings that keep their current values on the host because their drift is not reverted. */
  readonly externallyManaged: ReadonlySet<string>;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Returns a copy of the configuration in which settings whose drift is ignored are set to their current values on the
 * host.
 * @param prior the refreshed state, or undefined for a new resource, which always uses the configured values
 * @param applied the resource's attributes after the last apply
 * @param rewritten the names of the write-only settings that were edited
 */
export function substituteIgnoredSettings(
  schema: BlockSchema,
  config: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks | undefined,
  applied: ResourceAttributesAndBlocks | undefined,
  rewritten: ReadonlySet<string> = new Set(),
): ConfigWithIgnoredDrift {
  if (prior === undefined || applied === undefined)
    return { config, externallyManaged: new Set(), diagnostics: [] };
  const { mode } = parseDriftPolicy(config);
  const ignore = listIgnoredSettings(schema, config, prior);
  const warned = mode === "warn" ? findUneditedDrift(schema, config, prior, applied, rewritten) : [];
  // Skip settings whose configured or prior value is null. OpenTofu lets a provider plan the prior value instead of the
  // configured one only if both are set.
  const externallyManaged = [...ignore, ...warned, ...findPlaceholderSettings(schema, config, prior)].filter(
    (name) =>
      !isNull(config.get(name)!) &&
      (schema.attributes[name]?.writeOnly !== undefined || !isNull(prior.get(name)!)),
  );
  // All forms of an ignored value are externally managed, so that neither a new source file nor another form rewrites it.
  const forms = [...ignore].filter((name) => hasSetForm(schema, config, ignore, name));
  if (externallyManaged.length + forms.length === 0)
    return { config, externallyManaged: new Set(), diagnostics: [] };
  const substituted = new Map(config);
  for (const name of externallyManaged) substituted.set(name, prior.get(name)!);
  return {
    config: substituted,
    externallyManaged: new Set([...externallyManaged, ...forms]),
    diagnostics: warned.map((name) => driftWarning(schema, name)),
  };
}

/** Checks whether a setting is one of several alternatives, of which the configuration sets an ignored one. */
function hasSetForm(
  { attributes }: BlockSchema,
  config: ResourceAttributesAndBlocks,
  ignore: ReadonlySet<string>,
  name: string,
): boolean {
  const group = attributes[name]?.oneOf;
  if (group === undefined) return false;
  return ignore.values().some((other) => attributes[other]?.oneOf === group && !isNull(config.get(other)!));
}

/**
 * Returns the attributes whose configured value is a placeholder such as `(other content, 6 bytes)`. This happens with
 * `ignore_changes`, which copies the placeholder from the state into the configuration. It must never overwrite the
 * real content.
 */
const findPlaceholderSettings = (
  schema: BlockSchema,
  wanted: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks,
): readonly string[] =>
  Object.keys(schema.attributes).filter((name) => {
    const [value, stored] = [wanted.get(name), prior.get(name)];
    if (!value?.data || stored === undefined) return false;
    const isCollection = schema.attributes[name]!.observed && typeof value.data === "object";
    const isHidden = isCollection ? containsPlaceholder(toPlain(value)) : isContentPlaceholder(value);
    return isHidden && valuesEqual(value, stored);
  });

/**
 * Returns the settings that an apply must not overwrite on the host. These are the settings listed in `drift.ignore`,
 * the settings whose drift is only reported (`warn` mode), and any attributes derived from either.
 *
 * @param updated the planned object, or undefined if the object is deleted
 * @param prior the stored object at the time of the plan
 */
export function findExternallyManagedSettings(
  schema: BlockSchema,
  updated: ResourceAttributesAndBlocks | undefined,
  prior: ResourceAttributesAndBlocks,
): ReadonlySet<string> {
  const planned = updated ?? prior;
  const { mode } = parseDriftPolicy(planned);
  const ignore = listIgnoredSettings(schema, planned);
  const unseen = updated === undefined ? [] : findPlaceholderSettings(schema, updated, prior);
  const intactAttributes = new Set(writeOnlySettings(schema).map(({ intact }) => intact));
  const isLeftAsObserved = (name: string) => {
    const value = planned.get(name)!;
    // For a write-only secret, a separate boolean attribute records that the host still has the right value. If it is
    // true, there is no drift to preserve, so the apply may write a new secret.
    if (value.data === true && intactAttributes.has(name)) return false;
    return mode === "warn" && !isNull(value) && valuesEqual(value, prior.get(name)!);
  };
  // Check whether the user edited a setting. An edit must be applied even if the attributes computed from it, such as a
  // content hash, stay the same.
  const isEdited = (name: string) => {
    const value = planned.get(name)!;
    return !isNull(value) && isWhollyKnown(value) && !valuesEqual(value, prior.get(name)!);
  };
  const externallyManaged = attributeEntries(schema).flatMap(([name, attribute]) => {
    const { follows, writeOnly } = attribute;
    const hasValue =
      writeOnly !== undefined || attribute.default !== undefined || !isNull(planned.get(name)!);
    const isIgnored = ignore.has(name) && hasValue;
    if (isIgnored || unseen.includes(name) || (isIgnorable(schema, name) && isLeftAsObserved(name)))
      return [name];
    return follows !== undefined && isLeftAsObserved(name) && !follows.some(isEdited)
      ? [name, ...follows]
      : [];
  });
  const following = attributeEntries(schema).filter(([, { follows }]) =>
    follows?.some((name) => externallyManaged.includes(name)),
  );
  return new Set([...externallyManaged, ...following.map(([name]) => name)]);
}

/**
 * Returns an observed object without the drift of the ignored settings that rely on their default. A plan could not keep
 * the host's value for them, because the plugin protocol requires null for an unset setting.
 */
export function withoutIgnoredDefaults(schema: BlockSchema, applied: Value, observed: Value): Value {
  const before = getFields(applied)!;
  const unset = [...parseDriftPolicy(before).ignore].filter(
    (name) => schema.attributes[name]?.default !== undefined && isNull(before.get(name)!),
  );
  if (unset.length === 0) return observed;
  const fields = new Map(getFields(observed)!);
  for (const name of unset) fields.set(name, before.get(name)!);
  return { type: observed.type, data: fields };
}

/** Creates the warning for a setting whose drift is only reported. */
export const driftWarning = (schema: BlockSchema, name: string): Diagnostic =>
  warningDiagnostic(
    "setting-changed-on-host",
    "Setting changed outside Conn3x",
    `The setting "${name}" differs from the last applied value. Conn3x does not revert it because the drift mode is "warn". To accept the change, update the configuration${isIgnorable(schema, name) ? " or add the setting to the step's drift.ignore" : ""}. To revert it, remove mode = "warn".`,
    { attribute: at(name) },
  );

function findUneditedDrift(
  schema: BlockSchema,
  config: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks,
  applied: ResourceAttributesAndBlocks,
  rewritten: ReadonlySet<string>,
): readonly string[] {
  const isEdited = (name: string) => {
    if (schema.attributes[name]?.writeOnly !== undefined) return rewritten.has(name);
    const configured = config.get(name)!;
    const last = applied.get(name)!;
    return !valuesEqual(configured, last) && !isEquivalentValue(schema.attributes[name]!, configured, last);
  };
  const drifted = attributeEntries(schema)
    .filter(([name, { observed }]) => observed && !valuesEqual(applied.get(name)!, prior.get(name)!))
    .flatMap(([name, { follows }]) => [name, ...(follows ?? [])]);
  return [...new Set(drifted)].filter(
    (name) => isConfigurable(schema.attributes[name]!) && !isNull(config.get(name)!) && !isEdited(name),
  );
}

/** Returns an error for each name in `drift.ignore` that cannot be ignored (rule D4). */
export function validateIgnoreList(schema: BlockSchema, drift: Value | undefined): readonly Diagnostic[] {
  const plain = drift === undefined ? null : toPlain(drift);
  const ignore = isPlainObject(plain) ? plain.ignore : null;
  if (!Array.isArray(ignore)) return [];
  return ignore
    .filter((name) => typeof name === "string")
    .flatMap((name, index) => {
      const reason = explainNotIgnorable(schema, name);
      if (reason === undefined) return [];
      const location = [...at("drift", "ignore"), { index }];
      return [
        {
          ...errorDiagnostic(
            "setting-cannot-be-ignored",
            "Invalid setting in drift.ignore",
            `"${name}" ${reason}`,
            {
              attribute: location,
            },
          ),
          withoutValues: `One of the names in drift.ignore ${reason}`,
        },
      ];
    });
}

function explainNotIgnorable(schema: BlockSchema, name: string): string | undefined {
  const reason = explainIgnoreRestriction(schema, name);
  if (reason === undefined) return undefined;
  const ignorable = ignorableSettings(schema);
  const near = Object.hasOwn(schema.attributes, name) ? undefined : findClosestName(name, ignorable);
  const choice =
    ignorable.length === 0
      ? "This kind has no settings that can be ignored."
      : `The following settings can be ignored: ${ignorable.join(", ")}.`;
  return `${reason}${near === undefined ? "" : ` ${suggestName(near)}`} ${choice}`;
}

const isIgnorable = (schema: BlockSchema, name: string): boolean =>
  explainIgnoreRestriction(schema, name) === undefined;
