/**
 * @module Settings of every resource on a host: its login, its id, its revision.
 */
import { sshBlock } from "../../host/login/index.ts";
import {
  type AttributeSchema,
  type BlockSchema,
  bool,
  oneOf,
  type ResourceSchema,
  string,
  stringList,
} from "../../values/schema/schema.ts";

/** Who owns what of an object; of kinds that read something from the host. */
export const driftBlock: BlockSchema = {
  description: "Controls how Conn3x handles drift, which is a change made on the host outside of Conn3x.",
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
        "The names of externally managed settings. Conn3x sets them when it creates the object, but does not compare or update them afterwards.",
    }),
  },
  blocks: {},
};

/** Schema of a resource on a host: a kind's own settings and the ones that all have. */
export function hostResource(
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
        description: `Whether this instance is applied. If false, the instance is skipped and its host is neither read nor changed. ${"on_remove" in attributes ? "Changing it from true to false removes the object according to `on_remove`." : "Changing it from true to false does not affect the host."}`,
      }),
      skipped: bool({
        computed: true,
        hostEffect: false,
        description:
          "Whether this instance is skipped because `when` is false. It is null if `when` is not set.",
      }),
      applied: bool({
        computed: true,
        hostEffect: false,
        description:
          "Whether this instance is applied on its host, or was applied before `when` became false. It is null if `when` is not set.",
      }),
      id: string({ computed: true, description: "The identifier of the object on its host." }),
      revision: string({
        computed: true,
        description:
          "A string of 16 hexadecimal characters that changes whenever an apply of this instance changes the host.",
      }),
    },
    blocks: readsHost ? { drift: driftBlock, ssh: sshBlock } : { ssh: sshBlock },
  };
}

/** The names that no kind may declare: the members that {@link hostResource} adds, and OpenTofu's meta-arguments. */
export const reservedSettingNames: ReadonlySet<string> = new Set([
  ...Object.keys(hostResource("", {}).attributes),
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

/** `on_remove`, of every kind whose objects can be removed. */
export const onRemove = oneOf(["delete", "keep"], {
  optional: true,
  hostEffect: false,
  description:
    "The action on the host when the step is removed: `delete` or `keep`. By default, an object that Conn3x created is deleted, and an object that already existed is kept.",
});

/** `on_remove`, of kinds whose removal can hurt: nothing is removed unless it is asked for. @param what is then done */
export const onRemoveUnused = (what: string) =>
  oneOf(["delete", "keep"], {
    optional: true,
    hostEffect: false,
    description: `The action on the host when the step is removed. With \`delete\`, ${what}. With \`keep\` (the default), the host is not changed.`,
  });

/** The setting `state`. @param absent what `absent` does, as the rest of a sentence */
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

/** The hooks `import` of kinds whose import id is the setting `name`, after the slash that follows the host. */
export const nameImport = { parse: ({ id }: { readonly id: string }) => ({ name: id.slice(1) }) };
