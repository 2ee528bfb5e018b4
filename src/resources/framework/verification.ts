/**
 * @module Adds `verify` blocks to a handler type. A verification is part of the creation of the handler's resource, so
 * a failed verification leaves the handler pending under every engine (rule C9).
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { at, type Path } from "../../values/path.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import { type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { toObjectRequest, validateConfig } from "./hook-requests.ts";
import type { ActionKind } from "./kind.ts";
import { reservedSettingNames } from "./settings.ts";

/** The settings of an action that describe when it runs or serve its deletion, and therefore do not apply to a check. */
const schedulingSettings = ["triggers", "suppressed", "maintenance", "credentials"];

/**
 * Returns a handler type that accepts `verify` blocks.
 *
 * @param checks the actions that a `verify` block may contain, in the order in which they run
 */
export function withVerification(kind: ActionKind, checks: readonly ActionKind[]): ActionKind {
  const verify: BlockSchema = {
    description:
      "Checks that run after the handler's action. If a check fails, the handler stays pending, and the next apply repeats both the action and the checks. Changing only this block does not run the handler.",
    repeated: true,
    hostEffect: false,
    attributes: {},
    blocks: Object.fromEntries(checks.map((check) => [check.name, buildCheckSchema(check)])),
  };
  return {
    ...kind,
    schema: { ...kind.schema, blocks: { ...kind.schema.blocks, verify } },
    validate: (request) => [
      ...(kind.validate?.(request) ?? []),
      ...validateVerification(request.config, checks),
    ],
    verify: (desired) =>
      listChecks(desired, checks).flatMap(({ action, settings }) =>
        action.run({ ...toObjectRequest(action, settings), started: undefined }),
      ),
  };
}

/** Derives the schema of a check from its action. Only repeatable blocks can be generated with `dynamic`. */
const buildCheckSchema = ({ name, schema }: ActionKind): BlockSchema => ({
  description: `A check with the settings of a \`${name}\` handler.`,
  repeated: true,
  attributes: Object.fromEntries(
    Object.entries(schema.attributes).filter(
      ([setting, attribute]) =>
        isConfigurable(attribute) &&
        !reservedSettingNames.has(setting) &&
        !schedulingSettings.includes(setting),
    ),
  ),
  blocks: {},
});

/** Returns the known blocks of a list, each with its path. */
const listBlocks = (list: Plain | undefined, path: Path) =>
  (Array.isArray(list) ? list : []).flatMap((settings: Plain, index) =>
    isPlainObject(settings) ? [{ settings, path: [...path, { index }] }] : [],
  );

const listChecks = (object: PlainObject, checks: readonly ActionKind[]) =>
  listBlocks(object.verify, at("verify")).flatMap(({ settings, path }) =>
    checks.flatMap((action) =>
      listBlocks(settings[action.name], [...path, ...at(action.name)]).map((block) => ({ action, ...block })),
    ),
  );

const validateVerification = (config: PlainObject, checks: readonly ActionKind[]): readonly Diagnostic[] =>
  listChecks(config, checks).flatMap(({ action, settings, path }) =>
    validateConfig(action, settings).map((problem) => ({
      ...problem,
      attribute: [...path, ...(problem.attribute ?? [])],
    })),
  );
