/**
 * @module Adds `check` and `verify` blocks and `restore_on_failure` to a handler type. The blocks are part of the creation of
 * the handler's resource, so their failure leaves the handler pending under every engine (rule C9).
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { at, type Path } from "../../values/path.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import { type BlockSchema, bool, isConfigurable, string } from "../../values/schema/schema.ts";
import { toObjectRequest, validateConfig } from "./hook-requests.ts";
import type { ActionKind } from "./kind.ts";
import { reservedSettingNames } from "./settings.ts";

/** The settings of an action that describe when it runs or serve its deletion, and therefore do not apply to a check. */
const schedulingSettings = [
  "triggers",
  "suppressed",
  "maintenance",
  "credentials",
  "rollback_timeout",
  "new_address",
];

const blockDescriptions = {
  check:
    "Checks that run before the handler's action, such as a test of the configuration. If a check fails, the action does not run, and the handler stays pending. Changing only this block does not run the handler.",
  verify:
    "Checks that run after the handler's action. If a check fails, the handler stays pending, and the next apply repeats both the action and the checks. Changing only this block does not run the handler.",
};

/** The type of a block that contains checks. */
type CheckPhase = keyof typeof blockDescriptions;

const phases = Object.keys(blockDescriptions) as CheckPhase[];

const phaseSettings = {
  check: {},
  verify: {
    only_if_before: string({
      optional: true,
      hostEffect: false,
      description:
        "A `/bin/sh` script that runs before the handler's action, and must not change anything. The block is skipped unless the script exits with status 0. Use it to require that something still works if it worked before.",
    }),
  },
};

const restoreSettings = {
  restore_on_failure: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a failure of the handler restores the files that its notifying steps have changed since it last succeeded. By default, a `service` handler restores them unless a command that may be a migration has run since then. Files of the network or the firewall are always restored by default, also by a `command` handler.",
  }),
  restore_name: string({
    optional: true,
    internal: { from: "place" },
    hostEffect: false,
    description:
      "The name that the notifying steps list in `restored_by`. It must be unique on the host, and no file is restored without it. Conn3x sets it when it compiles a circuit.",
  }),
};

/**
 * Returns a handler type that accepts `check` and `verify` blocks and `restore_on_failure`.
 *
 * @param checks the actions that the blocks may contain, in the order in which they run
 */
export function withVerification(kind: ActionKind, checks: readonly ActionKind[]): ActionKind {
  const blocks = Object.fromEntries(checks.map((check) => [check.name, buildCheckSchema(check)]));
  const phaseBlocks = phases.map((phase): [string, BlockSchema] => [
    phase,
    {
      description: blockDescriptions[phase],
      repeated: true,
      hostEffect: false,
      attributes: phaseSettings[phase],
      blocks,
    },
  ]);
  return {
    ...kind,
    schema: {
      ...kind.schema,
      attributes: { ...kind.schema.attributes, ...restoreSettings },
      blocks: { ...kind.schema.blocks, ...Object.fromEntries(phaseBlocks) },
    },
    validate: (request) => [
      ...(kind.validate?.(request) ?? []),
      ...phases.flatMap((phase) => validateChecks(request.config, phase, checks)),
      ...validateRestoreName(request.config),
    ],
    listChecks: (desired, phase, metConditions = new Set()) =>
      listChecks(desired, phase, checks)
        .filter(({ condition }) => condition === undefined || metConditions.has(condition))
        .flatMap(({ action, settings }) =>
          action.run({ ...toObjectRequest(action, settings), started: undefined }),
        ),
    listVerifyConditions: (desired) => [
      ...new Set(listChecks(desired, "verify", checks).flatMap(({ condition }) => condition ?? [])),
    ],
  };
}

const validateRestoreName = (config: PlainObject): readonly Diagnostic[] =>
  config.restore_on_failure === true && (config.restore_name ?? null) === null
    ? [
        errorDiagnostic(
          "missing-argument",
          'Missing argument "restore_name"',
          'A resource with restore_on_failure needs a name. Set restore_name, and add that name to "restored_by" in each resource whose files it should restore.',
          { attribute: at("restore_on_failure") },
        ),
      ]
    : [];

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

const listChecks = (object: PlainObject, phase: CheckPhase, checks: readonly ActionKind[]) =>
  listBlocks(object[phase], at(phase)).flatMap(({ settings, path }) => {
    const condition = typeof settings.only_if_before === "string" ? settings.only_if_before : undefined;
    return checks.flatMap((action) =>
      listBlocks(settings[action.name], [...path, ...at(action.name)]).map((block) => ({
        action,
        condition,
        ...block,
      })),
    );
  });

const validateChecks = (
  config: PlainObject,
  phase: CheckPhase,
  checks: readonly ActionKind[],
): readonly Diagnostic[] =>
  listChecks(config, phase, checks).flatMap(({ action, settings, path }) =>
    validateConfig(action, settings).map((problem) => ({
      ...problem,
      attribute: [...path, ...(problem.attribute ?? [])],
    })),
  );
