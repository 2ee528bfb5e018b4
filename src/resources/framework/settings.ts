/**
 * @module Declares the settings that all host resources share, such as the `ssh` block, `id` and `when`, as well as the
 * common `state` and `on_remove` settings.
 */
import { sshBlock } from "../../host/login/index.ts";
import { executionName, sensitiveValuesName } from "../../values/schema/attribute-flags.ts";
import {
  type AttributeSchema,
  type BlockSchema,
  bool,
  ofType,
  oneOf,
  type ResourceSchema,
  string,
  stringList,
} from "../../values/schema/schema.ts";
import { boolType, listOf, mapOf, objectOf, stringType } from "../../values/type.ts";
import { Unknown } from "../../values/value-representation.ts";

/** The setting of the kinds that run a user's code, which may be a migration (rule C24). */
export const migrationScope = ofType(objectOf({ circuits: listOf(stringType), all_hosts: boolType }), {
  optional: true,
  internal: { from: "place" },
  hostEffect: false,
  description:
    "The handlers that keep their new files after this code has run: those of `circuits`, on this host or on `all_hosts`. Without it, all handlers on this host do. Conn3x sets it when it compiles a circuit.",
});

/** The schema of the `drift` block. It is added to every resource type that reads settings back from the host. */
export const driftBlock: BlockSchema = {
  description: "Controls how Conn3x handles drift, which is a change made on the host outside Conn3x.",
  hostEffect: false,
  attributes: {
    mode: oneOf(["enabled", "warn", "disabled"], {
      optional: true,
      description:
        "How drift is handled. `enabled` (the default) reverts it, `warn` reports it without reverting it, and `disabled` does not read the host.",
    }),
    ignore: stringList({
      optional: true,
      description:
        "The names of externally managed settings. Conn3x sets them only when it creates the object, so an existing object keeps its values. A name also covers the other forms of its value, so `content` covers `source` and `secret_content`. A kind without `on_remove`, such as `permissions`, has no object of its own and sets them in its first apply.",
    }),
  },
  blocks: {},
};

/**
 * Builds the full schema of a resource type by adding the common settings and blocks, such as `when` and `ssh`, to its
 * own settings.
 */
export function buildHostResourceSchema(
  description: string,
  attributes: Readonly<Record<string, AttributeSchema>>,
): ResourceSchema {
  const readsHost = Object.values(attributes).some(({ observed }) => observed);
  return {
    version: 0,
    description,
    attributes: {
      ...attributes,
      when: bool({
        optional: true,
        hostEffect: false,
        description: `Whether to apply the step on this host. A skipped step does not read or change the host. ${"on_remove" in attributes ? "Changing it from true to false removes the object according to `on_remove`. A condition that uses a read, such as `stat`, keeps the object by default." : "Changing it from true to false does not affect the host."}`,
      }),
      live_when: bool({
        optional: true,
        internal: { from: "place", isWritable: true },
        hostEffect: false,
        description:
          "Whether `when` uses the result of a read, such as `stat`. Conn3x sets it when it compiles a circuit.",
      }),
      disable_in_place: bool({
        optional: true,
        internal: { from: "place" },
        hostEffect: false,
        description:
          "Whether OpenTofu and Terraform must update the instance when `when` becomes false, instead of replacing it. Conn3x sets it if a `lifecycle` block would affect that replacement. In a handler, it is set while the module is disabled, so that its disabled steps do not run the handler.",
      }),
      skipped: bool({
        computed: true,
        hostEffect: false,
        description:
          "Whether the step is skipped on this host because `when` is false. It is null if `when` is not set.",
      }),
      applied: bool({
        computed: true,
        hostEffect: false,
        description:
          "Whether the step has been applied on this host. It stays true if `when` later becomes false. It is null if `when` is not set.",
      }),
      delegated: bool({
        optional: true,
        internal: { from: "place", describeEdit: () => 'its "run_on" argument' },
        hostEffect: false,
        description:
          "Whether the step has `run_on`, so that it may act on another host than its own. Conn3x sets it when it compiles a circuit.",
      }),
      removal_scopes: stringList({
        optional: true,
        internal: {
          from: "place",
          describeEdit: (before, after) =>
            before === null || after === null ? 'the "on_remove" argument of its module' : undefined,
        },
        hostEffect: false,
        description:
          "The steps for which this instance shows that they are still configured, starting with its own step. Conn3x sets it when it compiles a module with `on_remove`.",
      }),
      step_address: string({
        optional: true,
        internal: { from: "place" },
        hostEffect: false,
        description:
          "The circuit, module calls, name and keys of the step, with which a plan of OpenTofu or Terraform recognises a repeated run. Conn3x sets it when it compiles a `run_once` step, a loop or a module.",
      }),
      restored_by: stringList({
        optional: true,
        internal: { from: "place" },
        hostEffect: false,
        description:
          "The `restore_name` of each handler that the step notifies and that restores files. The step then saves the files that it changes. An empty list means that it notifies a handler with `restore_on_failure = true`, but runs on another host or as another user. A name that ends in `:network` applies only to files of the network and the firewall. Conn3x sets it when it compiles a circuit.",
      }),
      [sensitiveValuesName]: ofType(mapOf(listOf(stringType)), {
        optional: true,
        internal: { from: "place" },
        hostEffect: false,
        description:
          "The sensitive parts of each setting as JSON, because OpenTofu and Terraform do not report them to a provider. It is write-only. Conn3x sets it when it compiles a circuit.",
      }),
      [executionName]: ofType(mapOf(stringType), {
        optional: true,
        internal: { from: "place" },
        hostEffect: false,
        description:
          "The step's `retries`, `ignore_errors` and `sequential`, and the information that `exclude_hosts` needs. It is write-only. Conn3x sets it when it compiles a circuit.",
      }),
      id: string({ computed: true, description: "The identifier of the object on its host." }),
      revision: string({
        computed: true,
        description:
          "A string of 16 hexadecimal characters that changes whenever the step makes a change on the host.",
      }),
    },
    blocks: readsHost ? { drift: driftBlock, ssh: sshBlock } : { ssh: sshBlock },
  };
}

/**
 * The setting names that a resource type must not declare, because {@link buildHostResourceSchema} adds them or they
 * are OpenTofu meta-arguments.
 */
export const reservedSettingNames: ReadonlySet<string> = new Set([
  ...Object.keys(buildHostResourceSchema("", {}).attributes),
  ...["drift", "ssh"],
  ...[
    "connection",
    "count",
    "depends_on",
    "dynamic",
    "for_each",
    "lifecycle",
    "locals",
    "provider",
    "provisioner",
  ],
]);

/**
 * The schema of the `on_remove` setting, which controls whether removing a step also deletes its object from the host.
 */
export const onRemove = oneOf(["delete", "keep"], {
  optional: true,
  hostEffect: false,
  description:
    "The action on the host when the step is removed: `delete` or `keep`. By default, an object that Conn3x created is deleted, and an object that already existed is kept. Access that the step declared, such as a key, is revoked in both cases.",
});

/**
 * Declares `on_remove` with the default `keep`, for resource types whose objects are risky to delete.
 * @param effect a clause that describes the effect of `delete`, for the setting's description
 */
export const onRemoveKeepByDefault = (effect: string) =>
  oneOf(["delete", "keep"], {
    default: "keep",
    optional: true,
    hostEffect: false,
    description: `The effect of removing the step. With \`delete\`, ${effect}. The default, \`keep\`, changes nothing.`,
  });

/**
 * Declares the `state` setting, whose value is `present` or `absent`.
 *
 * @param absent the rest of the sentence "With `absent`, …" in the setting's description
 */
export const presence = (absent?: string) =>
  oneOf(["present", "absent"], {
    default: "present",
    optional: true,
    observed: true,
    description:
      absent === undefined
        ? "The desired state: `present` (the default) or `absent`."
        : `The desired state: \`present\` (the default) or \`absent\`. With \`absent\`, ${absent}`,
  });

/** The `import` hooks for resource types whose import ID has the form `HOST/NAME`. */
export const nameImport = { parse: ({ id }: { readonly id: string }) => ({ name: id.slice(1) }) };

/** Checks whether a step's {@link presence} setting requires its object not to exist. */
export const isDeclaredAbsent = ({ state }: { readonly state?: unknown }): boolean => state === "absent";

/** Checks whether a step's {@link presence} setting is only known after apply. */
export const isPresenceUnknown = ({ state }: { readonly state?: unknown }): boolean =>
  state instanceof Unknown;
