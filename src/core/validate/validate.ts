/** @module Validates a configured object without contacting a host. Unknown values are accepted. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { moduleSecretMarker, secretInModuleError } from "../../host/login/index.ts";
import { validateConfig } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { containsPlaceholder } from "../../revision/content-placeholder.ts";
import { validateIgnoreList } from "../../revision/drift-policy.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, getPath, isElements, isWhollyKnown, rebuild } from "../../values/nested-values.ts";
import { at, formatPath, type Path } from "../../values/path.ts";
import { toPlain } from "../../values/plain-data.ts";
import {
  type AttributeSchema,
  attributeEntries,
  type BlockSchema,
  hideValues,
  showValues,
} from "../../values/schema/schema.ts";
import { isNull, isUnknown, unknownValue, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { findEncryptedValueError } from "./encrypted-values.ts";
import { findUnevaluatedError } from "./unevaluated-values.ts";
import { findValueError, isOmitted } from "./validate-values.ts";

const loginEntry = at("ssh", "login");

/**
 * Validates a resource's configuration against its schema. If that succeeds, runs the resource type's custom
 * validation.
 */
export function validateResource(
  kind: Pick<Kind, "schema" | "settings" | "validate"> & Partial<Pick<Kind, "role" | "plan">>,
  config: Value,
): readonly Diagnostic[] {
  let problems = validateSettings(kind, config);
  // `ignore_changes` copies the placeholder for a value of a private file into the configuration.
  if (problems.length > 0 && "editedFiles" in (kind.plan ?? {}))
    problems = validateSettings(
      kind,
      rebuild(config, (value) => (containsPlaceholder(toPlain(value)) ? unknownValue(value.type) : value)),
    );
  const isSkipped =
    problems.length > 0 && kind.role === "step" && getPath(config, at("when"))?.data === false;
  return isSkipped ? problems.filter(concernsSkippedStep) : problems;
}

/** A skipped step needs only its login, to remove its object. Its other settings may be placeholders (rule L4). */
const concernsSkippedStep = ({ attribute = [] }: Diagnostic): boolean =>
  ["ssh", "on_remove"].includes(getRootName(attribute));

/** Validates a configuration as if its step were not skipped. */
export function validateSettings(
  kind: Pick<Kind, "schema" | "settings" | "validate">,
  config: Value,
): readonly Diagnostic[] {
  const diagnostics = validateBlock(kind.schema, config, []);
  if (diagnostics.length > 0) return diagnostics;
  if (getPath(config, loginEntry)?.data === moduleSecretMarker)
    return [secretInModuleError({ attribute: at("ssh") })];
  const fields = getFields(config) ?? new Map<string, Value>();
  const ignored = validateIgnoreList(kind.schema, fields.get("drift"));
  try {
    return [...ignored, ...validateConfig(kind, plainObject(config))];
  } catch (error) {
    return [...ignored, internalErrorDiagnostic(error)];
  }
}

/** Checks whether the `ssh` block of a configuration passes {@link validateResource}. */
export function hasValidLogin({ blocks: { ssh } }: BlockSchema, config: Value): boolean {
  const login = getFields(config)?.get("ssh");
  if (ssh === undefined || login === undefined) return false;
  return (
    validateNested(ssh, login, []).length === 0 && getPath(config, loginEntry)?.data !== moduleSecretMarker
  );
}

/** The validation rules of a block schema, which are collected once and reused for thousands of objects. */
interface BlockValidationRules {
  /**
   * A cache of nested blocks that have passed validation, so that the `ssh` block shared by all resources on a host is
   * only validated once.
   */
  readonly valid: WeakSet<Value>;
  readonly checked: readonly (readonly [name: string, check: NonNullable<AttributeSchema["check"]>])[];
  /** The groups of mutually exclusive settings. */
  readonly groups: readonly (readonly string[])[];
  readonly blocks: readonly (readonly [name: string, schema: BlockSchema])[];
}

const getBlockChecks = memoize((schema: BlockSchema): BlockValidationRules => {
  const settings = [...Object.entries(schema.attributes), ...Object.entries(schema.blocks)];
  const grouped = settings.filter(([, { oneOf }]) => oneOf !== undefined);
  return {
    valid: new WeakSet(),
    checked: Object.entries(schema.attributes).flatMap(([name, { check }]) =>
      check === undefined ? [] : [[name, check] as const],
    ),
    groups: [...Map.groupBy(grouped, ([, { oneOf }]) => oneOf).values()].map((group) =>
      group.map(([name]) => name),
    ),
    blocks: Object.entries(schema.blocks),
  };
});

/**
 * Validates each setting of a block and its nested blocks, and checks that mutually exclusive settings are not
 * combined.
 */
export function validateBlock(schema: BlockSchema, block: Value, path: Path): readonly Diagnostic[] {
  if (!isEntries(block.data)) return [];
  const fields = getFields(block)!;
  const { checked, groups, blocks } = getBlockChecks(schema);
  const valueErrors: Diagnostic[] = [];
  for (const [name, attribute] of attributeEntries(schema)) {
    const value = fields.get(name)!;
    if (isOmitted(attribute, value)) continue;
    const location = [...path, { attribute: name }];
    const error =
      findEncryptedValueError(value, location) ??
      findUnevaluatedError(value, location) ??
      findValueError(attribute, value, location);
    if (error !== undefined) valueErrors.push(error);
  }
  if (valueErrors.length > 0) return valueErrors;
  const settings = checked.flatMap(([name, check]) => {
    const value = fields.get(name)!;
    if (isNull(value) || !isWhollyKnown(value)) return [];
    const plain = toPlain(value);
    const reported = check(plain, showValues);
    if (reported === undefined) return [];
    const unreported = check(plain, hideValues);
    const attribute = [...path, { attribute: name }];
    const detail = `${formatPath(attribute)} ${reported}.`;
    const wrong = errorDiagnostic("invalid-value", "Invalid value", detail, { attribute });
    return [
      reported === unreported
        ? wrong
        : { ...wrong, withoutValues: `${formatPath(attribute)} ${unreported}.` },
    ];
  });
  const inner = blocks.flatMap(([name, inner]) => {
    const value = fields.get(name)!;
    const attribute = [...path, { attribute: name }];
    if (!inner.repeated) return validateNested(inner, value, attribute);
    const elements = isElements(value.data) ? value.data : [];
    return elements.flatMap((element, index) => validateBlock(inner, element, [...attribute, { index }]));
  });
  return [...settings, ...groups.flatMap((names) => checkExclusiveGroup(names, fields, path)), ...inner];
}

function validateNested(schema: BlockSchema, block: Value, path: Path): readonly Diagnostic[] {
  const { valid } = getBlockChecks(schema);
  if (valid.has(block)) return [];
  const problems = validateBlock(schema, block, path);
  if (problems.length === 0) valid.add(block);
  return problems;
}

/**
 * Checks whether a setting counts as unset. An omitted repeated block is an empty list, and an unknown value may turn
 * out to be null.
 */
const isAbsent = (value: Value): boolean =>
  isNull(value) || isUnknown(value) || (isElements(value.data) && value.data.length === 0);

function checkExclusiveGroup(
  names: readonly string[],
  fields: ReadonlyMap<string, Value>,
  path: Path,
): readonly Diagnostic[] {
  const set = names.filter((name) => !isAbsent(fields.get(name)!));
  if (set.length < 2) return [];
  return [
    errorDiagnostic(
      "conflicting-settings",
      "Conflicting settings",
      `Only one of ${set.join(" and ")} may be set.`,
      {
        attribute: [...path, ...at(set[1]!)],
      },
    ),
  ];
}
