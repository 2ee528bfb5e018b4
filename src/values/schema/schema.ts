/**
 * @module Types and functions for declaring the schemas of resource types and the provider.
 *
 * ```ts
 * const file = resourceSchema("A regular file", {
 *   path: string({ required: true, identity: true, description: "Absolute path" }),
 *   sha256: string({ computed: true, observed: true, description: "SHA-256 of the content" }),
 * });
 * ```
 */

import { compactObject } from "../compact-entries.ts";
import { objectOfType } from "../concrete-type.ts";
import { memoize } from "../memoize.ts";
import type { Plain } from "../plain-data.ts";
import {
  boolType,
  dynamicType,
  listOf,
  mapOf,
  numberType,
  objectOf,
  stringType,
  type Type,
} from "../type.ts";
import { nullValue, type Value } from "../value.ts";
import type { PathRole } from "./path-role.ts";

/**
 * Takes the part of an error message that quotes a setting's value, and returns it unchanged or, if the value may be
 * sensitive, as an empty string. This is needed because OpenTofu does not tell providers which values are sensitive.
 */
export type Show = (words: string) => string;
/** A {@link Show} function that includes values in messages. */
export const showValues: Show = (words) => words;
/** A {@link Show} function that omits values from messages. */
export const hideValues: Show = () => "";

/**
 * The options for declaring a setting or computed attribute. They include the flags of the plugin protocol and the
 * metadata that planning needs.
 */
export interface AttributeOptions<P extends Plain = Plain> {
  /** One or two sentences of Markdown that give the setting's purpose, format, unit and default. */
  readonly description: string;
  /** Whether the configuration must set the attribute. */
  readonly required?: boolean;
  /** Whether the configuration may set the attribute. */
  readonly optional?: boolean;
  /** Whether the provider may set the attribute if the configuration does not. */
  readonly computed?: boolean;
  /** Whether the value is always hidden in plans and other output. */
  readonly sensitive?: boolean;
  /** Whether the setting identifies the object on the host. Changing it forces replacement. */
  readonly identity?: boolean;
  /** Keeps a setting out of the resource identity. OpenTofu cannot read a stored identity that lacks an attribute. */
  readonly outsideResourceIdentity?: boolean;
  /** Keeps a computed setting out of generated configuration, because the imported value is not meant to be enforced. */
  readonly outsideGeneratedConfig?: boolean;
  /** Whether the attribute is read from the host during a refresh, so that drift is detected. */
  readonly observed?: boolean;
  /** Whether a refresh inspects the object only if this setting is true. */
  readonly enablesInspection?: boolean;
  /**
   * Whether a computed attribute can change on its own at any time. It is shown as "known after apply" for a new
   * resource, and a change between plan and apply is not an error.
   */
  readonly volatile?: boolean;
  /** Whether a gathered value, such as the hostname, can differ after a wait or a reboot (rule L2). */
  readonly changeable?: boolean;
  /** Whether an unprivileged user can change the value. Such a change after the plan does not stop the apply (rule P5). */
  readonly userEditable?: boolean;
  /**
   * Whether this computed attribute records a choice of the plan that the apply must follow, such as package versions.
   * The kind's `predict` hook then also runs for an update. If OpenTofu plans again during the apply, the first value
   * is kept.
   */
  readonly pinned?: boolean;
  /**
   * Whether this computed attribute only records which object was found on the host. If a refresh reads a different
   * value, it updates the state without reporting drift.
   */
  readonly recorded?: boolean;
  /** Whether this boolean setting is false while a service is down. A rollout drains such hosts before the others. */
  readonly showsAvailability?: boolean;
  /**
   * Marks a setting that describes the running system. In an image, hooks receive this value instead of the configured
   * one, and the setting never drifts (rule D7). Use null for a state, and false for a switch.
   */
  readonly inImage?: false | null;
  /**
   * Whether the attribute serves Conn3x itself. Plans, suggestions and the reference for circuits omit it. An object also
   * declares that the compiler fills in the setting.
   */
  readonly internal?: boolean | GeneratedSetting;
  /** Whether an upgrade adds this public setting to the steps of ready-made modules, so that its first value is no edit. */
  readonly addedByUpgrade?: true;
  /**
   * The settings from which a computed attribute is derived, as a checksum is derived from the content. If drift is
   * ignored for any of them, it is also ignored for this attribute. Sensitivity is inherited in the same way.
   */
  readonly follows?: readonly string[];
  /**
   * The settings whose values this computed attribute could reveal. If any of them is sensitive, so is the attribute.
   * Unlike the `follows` option, this does not affect drift detection.
   */
  readonly reveals?: readonly string[];
  /**
   * Whether this computed attribute is a copy or a digest of settings that may be secret. OpenTofu and Terraform do not
   * report which settings are sensitive, so the attribute is always declared sensitive to them. Conn3x itself hides it
   * only if a setting in `follows` or `reveals` is sensitive.
   */
  readonly concealed?: boolean;
  /**
   * For a computed attribute that only an apply can determine, the settings that it depends on. A new instance takes the
   * value from another instance of the same object whose settings are equal, so that renaming a step changes nothing.
   */
  readonly inheritedIfEqual?: readonly string[];
  /**
   * Whether the setting affects the host (default: true). If false, editing it does not change the resource's
   * `revision` attribute, so handlers are not triggered (rule C3).
   */
  readonly hostEffect?: boolean;
  /**
   * Checks whether an edit cannot change the host, although other edits of the setting can. Such an edit does not
   * change the resource's `revision` attribute. A value is null if the setting is omitted.
   */
  readonly isHarmlessEdit?: (before: P | null, after: P | null) => boolean;
  /**
   * Declares that deleting the setting leaves its value on the host. The plan then reports that the value is no longer
   * managed, and handlers are not triggered (rule C14). With `elements`, this also applies to elements that are removed
   * from a list of strings. A function returns the parts of another kind of value to which it applies.
   */
  readonly keepsOnHost?:
    | "value"
    | "elements"
    | ((before: P, after: P, setting: (name: string) => Plain | undefined) => ReleasedParts | undefined);
  /**
   * Makes the setting write-only, so that its value is sent to the host but never stored in the state. The option
   * names the computed boolean attribute that reports whether the host still has the written value.
   */
  readonly writeOnly?: string;
  /**
   * Declares that a write-only setting is only used to run the step, and is not content that the step stores on the host.
   * The kind must mask the value in its output, which stays visible. The option lists the operations that need the value
   * although they receive no configuration. If there are any, the kind must declare `credentials: credentialsKey`.
   */
  readonly credential?: CredentialUse;
  /**
   * Used if content can be supplied through either this write-only setting or a regular setting. Names the computed
   * attribute that holds the content's SHA-256 when the regular setting is used.
   */
  readonly twin?: string;
  /**
   * Names the regular setting of which this write-only setting is the secret form. Hooks receive the secret as the value
   * of that setting, and the value that they read from the host is discarded. See `secretForm`.
   */
  readonly secretFormOf?: string;
  /**
   * The role of a setting that holds a path on the host. Use false for a path that the step only stores or compares,
   * such as the target of a symbolic link, and a list if parts of the value have different roles.
   */
  readonly hostPath?: PathRole | readonly PathRole[] | false;
  /**
   * For a result of a step that runs once, the value to store if `-adopt` records the step without running it (rule C18).
   * Use null for output, and true for a flag that shows that the step has run.
   */
  readonly recordedAs?: null | true;
  /**
   * Declares that this result is null unless a boolean setting has the given value. An omitted setting counts as false.
   * The compiler rejects a reference to the result if the setting is a literal with the other value.
   */
  readonly availableIf?: { readonly setting: string; readonly is: boolean; readonly advice: string };
  /**
   * Declares that this result is not the real value if it matches the regular expression `pattern`. If an expression
   * refers to the result, the compiler adds a postcondition that fails with `advice` in that case.
   */
  readonly incomplete?: { readonly pattern: string; readonly advice: string };
  /**
   * Declares a run condition of a step that runs once. `done` shows whether its work is already done, and `ready` shows
   * whether it can run now. Without any, a step of such a kind runs whenever its live `when` is true (rule L3).
   */
  readonly runCondition?: "done" | "ready";
  /** The name of a group of mutually exclusive attributes and blocks. At most one member of the group may be set. */
  readonly oneOf?: string;
  /**
   * The allowed values of a string attribute, which are used to generate TypeScript types. The {@link oneOf} helper
   * sets this and adds the matching validation.
   */
  readonly choices?: readonly string[];
  /**
   * Whether the value may contain NUL characters, because it is sent to the host as raw bytes or not sent at all. The
   * default is false.
   */
  readonly anyCharacter?: boolean;
  /**
   * Validates a known, non-null value. Returns a message that describes the problem and the valid values, or undefined
   * if the value is valid. Pass any part of the message that quotes the value through `show`.
   */
  readonly check?: (value: P, show: Show) => string | undefined;
  /** Checks whether two different known values have the same effect on the host, such as `"644"` and `"0644"`. */
  readonly equivalent?: (a: P, b: P) => boolean;
  /**
   * The value to use if the setting is omitted. Explicitly setting this value is equivalent to omitting it, and does
   * not cause a change on the host.
   */
  readonly default?: P;
  /**
   * Whether to use the host's current value during apply if this setting is listed in `drift.ignore`. Enable this for
   * resource types that always rewrite all settings at once. Otherwise, the setting is passed as null or `ignored`.
   */
  readonly inheritsHostValue?: boolean;
  /**
   * If true, the resource type sees this setting as null in the prior state unless the user configured it. For example,
   * this distinguishes a package hold that Conn3x set from a hold that was set manually on the host.
   */
  readonly explicitOnly?: boolean;
  /**
   * Whether the setting only grants permission for an operation instead of describing the desired state. The resource
   * type always receives the value from the current configuration, even if changing it resulted in an empty plan.
   */
  readonly permissionOnly?: boolean;
  /**
   * Whether the setting links the step to the objects of other steps, so that changing one of them can make another run again.
   * A UID does so for the files of its user. Such steps are planned in order instead of concurrently.
   */
  readonly affectsOtherSteps?: boolean;
  /**
   * Whether the setting is the path of a local file on the machine that runs Conn3x. The file is read and hashed at
   * plan time.
   */
  readonly localFile?: boolean;
  /** Like {@link localFile}, but for a directory. `exclude` names the setting that lists the patterns to skip. */
  readonly localDirectory?: { readonly exclude: string };
  /** Like {@link localFile}, for a source of an Ansible run. One hash covers the files of all sources. */
  readonly localInputs?: "playbook" | "role" | "inventory" | "directory";
  /** The attribute of `host` that the compiler passes if a step omits the setting. */
  readonly fromHost?: "name" | "groups" | "vars";
  /** The setting without which `fromHost` does not apply. */
  readonly fromHostWith?: string;
  /**
   * Checks whether a configured value matches the exact value found on the host. For example, `"1.*"` matches the
   * installed version 1.0, and a UID matches the corresponding user name.
   */
  readonly fits?: (value: P, exact: string) => boolean;
}

/**
 * Describes a setting that the compiler fills in. An upgrade of Conn3x may change its value, so a change that only
 * affects the state does not count as an edit of the configuration (rule D8).
 */
export interface GeneratedSetting {
  /** Whether the value follows from the step's own place in the configuration, or repeats the settings of other steps. */
  readonly from: "place" | "other_steps";
  /** Whether a circuit may also set the value. */
  readonly isWritable?: true;
  /**
   * Names the part of the configuration that the user must have edited to cause a change, such as `its "run_on" argument`.
   * The result is undefined if the change needs no such edit. A value is null if the setting is omitted.
   */
  readonly describeEdit?: (before: Plain, after: Plain) => string | undefined;
}

/**
 * The operations that take a credential from the provider's configuration. A list names other settings, and the
 * operation only has something to do on the host if one of them is set.
 */
export interface CredentialUse {
  readonly refresh?: true | readonly string[];
  readonly delete?: true | readonly string[];
}

/** The parts of a setting's value that an edit stops managing. */
export interface ReleasedParts {
  /** The old value without these parts. */
  readonly remaining: Plain;
  /** The names of the parts, as a plan shows them. */
  readonly parts: readonly string[];
}

/** The declaration of an attribute, which consists of its options and its type. */
export interface AttributeSchema<P extends Plain = Plain> extends AttributeOptions<P> {
  readonly type: Type;
}

/** The schema of a block. An omitted nested block has the value null, or an empty list if the block is repeatable. */
export interface BlockSchema {
  readonly description: string;
  /**
   * Whether the block may be repeated. Its value is then a list of the blocks in source order. A repeatable block must
   * not have dynamic attributes, because all elements of a list must have the same type.
   */
  readonly repeated?: boolean;
  /** The name of a group of mutually exclusive attributes and blocks. At most one member of the group may be set. */
  readonly oneOf?: string;
  readonly attributes: Readonly<Record<string, AttributeSchema>>;
  readonly blocks: Readonly<Record<string, BlockSchema>>;
  /** Whether changing the block's settings affects the host. Defaults to true. */
  readonly hostEffect?: boolean;
}

/** The schema of a resource type. */
export interface ResourceSchema extends BlockSchema {
  /** The patterns of the paths that the resource manages implicitly. See `occupies.paths`. */
  readonly paths?: readonly string[];
  /** The checksum of the plugin program that declared the schema. A saved plan is valid only for that exact program. */
  readonly checksum?: string;
  /** The version of the state format. Objects of an older version are upgraded, and those of a newer one are refused. */
  readonly version: number;
}

/** A declared attribute whose known, non-null values have the type `T`. */
export interface Attribute<T> extends AttributeSchema {
  /** Carries `T` for type inference. It does not exist at run time. */
  readonly "~value": T;
}

/**
 * A type-level marker that records which other settings (`N`) an attribute refers to, so that TypeScript can check that
 * they exist.
 */
export interface References<N> {
  /** Carries `N` for type checks. It does not exist at run time. */
  readonly "~references": N;
}

/** The names of other settings that occur in the options `O`. */
type ReferencedSettingNames<O> =
  | (O extends { readonly follows: readonly (infer N)[] } ? N : never)
  | (O extends { readonly reveals: readonly (infer N)[] } ? N : never)
  | (O extends { readonly inheritedIfEqual: readonly (infer N)[] } ? N : never)
  | (O extends { readonly writeOnly: infer N } ? N : never)
  | (O extends { readonly twin: infer N } ? N : never);

/** The attribute options that affect which TypeScript type a resource type's callbacks see for the attribute. */
type TypeAffectingAttributeOptions =
  "required" | "computed" | "identity" | "observed" | "default" | "inheritsHostValue";

/**
 * An {@link Attribute} whose TypeScript type retains details from the options `O`: flags such as `required: true`, and
 * the names of any other settings that are referenced.
 */
export type DeclaredAttribute<T, O> = Attribute<T> &
  Pick<O, TypeAffectingAttributeOptions & keyof O> &
  References<ReferencedSettingNames<O>>;

/**
 * Makes a misspelled option a compile error. TypeScript does not check for excess properties when it infers an
 * argument's type.
 */
type RejectUnknownOptions<O> = {
  readonly [K in Exclude<keyof O, keyof AttributeOptions>]: `${K & string} is not an option`;
};

/**
 * Creates a helper, such as `string(...)`, that declares attributes of one type. `P` is the value type that the
 * attribute's `check` and `equivalent` callbacks receive.
 */
const createAttributeFactory =
  <P extends Plain, T = P>(type: Type) =>
  <const O extends AttributeOptions<P>>(
    options: O & RejectUnknownOptions<O>,
  ): NoInfer<DeclaredAttribute<T, O>> =>
    ({ ...options, type }) as unknown as DeclaredAttribute<T, O>;

/** Declares a string attribute. */
export const string = createAttributeFactory<string>(stringType);
/** Declares a number attribute. */
export const number = createAttributeFactory<number>(numberType);
/** Declares a boolean attribute. */
export const bool = createAttributeFactory<boolean>(boolType);
/** Declares an attribute that accepts any type, such as `triggers`, which can mix strings and maps. */
export const dynamic = createAttributeFactory<Plain>(dynamicType);
/** Declares a list of strings. Validation rejects null elements. */
export const stringList = createAttributeFactory<readonly string[]>(listOf(stringType));
/** Declares a list of numbers. Validation rejects null elements. */
export const numberList = createAttributeFactory<readonly number[]>(listOf(numberType));
/** Declares a map of strings. Its values may be null. */
export const stringMap = createAttributeFactory<
  Readonly<Record<string, string>>,
  Readonly<Record<string, string | null>>
>(mapOf(stringType));

/** Declares an attribute with a composite type, such as an object that holds host facts. */
export const ofType = <const O extends AttributeOptions>(
  type: Type,
  options: O & RejectUnknownOptions<O>,
): NoInfer<DeclaredAttribute<Plain, O>> => createAttributeFactory<Plain>(type)<O>(options);

/** Declares a string attribute with a fixed set of values. Its type is the union of these values. */
export const oneOf = <const W extends string, const O extends AttributeOptions<NoInfer<W>>>(
  words: readonly W[],
  options: O & RejectUnknownOptions<O>,
): NoInfer<DeclaredAttribute<W, O>> =>
  createAttributeFactory<W>(stringType)<O>({
    ...options,
    choices: words,
    check: (value: W, show: Show) =>
      words.includes(value)
        ? undefined
        : `must be one of ${words.map((word) => `"${word}"`).join(", ")}${show(`, not "${value}"`)}`,
  });

/**
 * Returns the object type for a schema, with attributes before blocks. The result is cached, so that types can be
 * compared by identity.
 */
export const schemaType = memoize((schema: BlockSchema): Type => {
  const types: Record<string, Type> = {};
  for (const [name, declared] of Object.entries(schema.attributes)) types[name] = declared.type;
  for (const [name, block] of Object.entries(schema.blocks)) types[name] = blockType(block);
  return objectOf(types);
});

/**
 * Creates an object value for a schema.
 *
 * @param fields a value for every attribute and block of the schema
 */
export const objectOfSchema = (schema: BlockSchema, fields: ReadonlyMap<string, Value>): Value =>
  compactObject(objectOfType(schemaType(schema) as Extract<Type, { kind: "object" }>, fields));

/** Returns the attributes of a schema as pairs of name and declaration. */
export const attributeEntries = memoize(
  (schema: BlockSchema): readonly (readonly [string, AttributeSchema])[] => Object.entries(schema.attributes),
);

/** Returns the nested blocks of a schema as pairs of name and declaration. */
export const blockEntries = memoize((schema: BlockSchema): readonly (readonly [string, BlockSchema])[] =>
  Object.entries(schema.blocks),
);

/** Returns the type of a nested block, which is an object or, for a repeatable block, a list of objects. */
export const blockType = (block: BlockSchema): Type =>
  block.repeated ? listOf(schemaType(block)) : schemaType(block);

/** Returns the value of an omitted nested block, which is null or, for a repeatable block, an empty list. */
export const absentBlock = (block: BlockSchema): Value =>
  block.repeated ? { type: blockType(block), data: [] } : nullValue(blockType(block));

/** Checks whether the configuration may set an attribute. */
export const isConfigurable = (schema: AttributeSchema): boolean =>
  (schema.required ?? false) || (schema.optional ?? false);

/**
 * Checks whether a refresh reads any of the schema's attributes from the host. For example, this is false for a
 * `command` step.
 */
export const isObservable = ({ attributes }: BlockSchema): boolean =>
  Object.values(attributes).some(({ observed }) => observed);
