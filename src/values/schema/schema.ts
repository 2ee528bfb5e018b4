/**
 * @module The vocabulary in which resource kinds and the provider declare their settings.
 *
 * ```ts
 * const file = resourceSchema("A regular file", {
 *   path: string({ required: true, identity: true, description: "Absolute path" }),
 *   sha256: string({ computed: true, observed: true, description: "SHA-256 of the content" }),
 * });
 * ```
 */

import { objectOfType } from "../concrete-type.ts";
import type { JsonObject } from "../json/json-tree.ts";
import { memoize } from "../memoize.ts";
import type { Plain } from "../plain.ts";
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

/**
 * Builds text with a part of a setting's value in it, or nothing where the value may be secret: plugins do not know
 * which values are sensitive.
 */
export type Show = (words: string) => string;
export const showValues: Show = (words) => words;
export const hideValues: Show = () => "";

/** Declaration of one setting: the flags of the plugin protocol, and what decisions need. */
export interface AttributeOptions<P extends Plain = Plain> {
  /** Markdown, one or two sentences: purpose, form, unit, default. */
  readonly description: string;
  readonly required?: boolean;
  readonly optional?: boolean;
  /** The provider may set it when the configuration does not. */
  readonly computed?: boolean;
  readonly sensitive?: boolean;
  /** It identifies the object: an instance with a new value is replaced. */
  readonly identity?: boolean;
  /** Reads set it from the host, so that drift is detected. */
  readonly observed?: boolean;
  /** For a computed attribute that may change at any moment: no plan of a create promises it, and no apply stops because it moved. */
  readonly volatile?: boolean;
  /** For a computed attribute that records an identity: the value from a refresh is not drift, and the next refresh starts from it. */
  readonly recorded?: boolean;
  /**
   * For a computed attribute, the settings that it follows from: the owner of one of them owns it, too, and where one is
   * sensitive it is sensitive as well.
   */
  readonly follows?: readonly string[];
  /** For a computed attribute, the settings that it reveals, whoever owns them: where one is sensitive it is as well. */
  readonly reveals?: readonly string[];
  /** False for a setting that changes nothing on the host, and so not the revision (C3). Default true. */
  readonly hostEffect?: boolean;
  /**
   * For a setting whose value goes only to the host, and never into a plan or state: the computed
   * boolean attribute that says whether the host still has what was written.
   */
  readonly writeOnly?: string;
  /** For such a setting: the computed attribute with the SHA-256 of the same, where another setting gives it. */
  readonly twin?: string;
  /** For the absolute path on the host of the object, or of what it makes: what is there. */
  readonly occupies?: Occupies;
  /** Of a group of attributes and blocks at most one may be set. */
  readonly oneOf?: string;
  /** The only values that a string may have, for generated types; {@link oneOf} sets it together with the check. */
  readonly choices?: readonly string[];
  /** Whether its text may have NUL characters: it goes to the host as bytes, or not at all. Default false. */
  readonly anyCharacter?: boolean;
  /**
   * What is wrong with a known, non-null value, and what a valid one is; undefined for a valid value. The value itself
   * and parts of it are quoted through `show` only.
   */
  readonly check?: (value: P, show: Show) => string | undefined;
  /** Whether two different known values mean the same on the host: `"644"` and `"0644"`. */
  readonly equivalent?: (a: P, b: P) => boolean;
  /** What leaving it out means: writing that out, or leaving it out again, changes nothing on the host. */
  readonly default?: P;
  /**
   * Whether an apply gets the host's value when the setting is externally managed, instead of null or `ignored`. Set it if the
   * kind always writes the whole object.
   */
  readonly inheritsHostValue?: boolean;
  /** For a computed setting: whether it is null in the prior object unless the configuration has set it. */
  readonly explicitOnly?: boolean;
  /** Whether the setting only permits something. The kind then gets the configured value, even if editing it planned no change. */
  readonly permissionOnly?: boolean;
  /** Whether the setting names a file on the controller, which Conn3x reads and hashes for the plan. */
  readonly localFile?: boolean;
  /**
   * Whether another known value means what is on the host, given its exact name there: `"1.*"` where 1.0 is installed, a
   * number for the user who has it. Kinds mark exact names with `exact`.
   */
  readonly fits?: (value: P, exact: string) => boolean;
}

/** What an object is at its path. */
export interface Occupant<N extends string = string> {
  /** `nothing`: it need not be there, and may be whatever it is. `absent`: it must not be there. */
  readonly what: "file" | "directory" | "link" | "anything" | "nothing" | "absent";
  /** Whether a symbolic link at the path may lead to it. */
  readonly followsLinks: boolean;
  /** Of a directory: whether its step puts things into it that no setting names, which a purge above it spares. */
  readonly fills?: boolean;
  /** Of what decides about a file's whole content: that, as far as it is known. Unset: it does not decide. */
  readonly whole?: { readonly text?: Uint8Array };
  /** Of what edits a part of a file: whether it would change that content. */
  readonly edits?: (content: Uint8Array) => boolean;
  /** Of what only changes metadata: its settings that must agree with those of the same name of whatever makes the path. */
  readonly adjusts?: readonly N[];
  /** Of a symbolic link, where that is known: its target, as it is written into it. */
  readonly leadsTo?: string;
}

/** Returns the value of one of the settings `N`, without its default. The result is undefined while the value is unknown. */
export type SettingReader<N extends string = string> = (name: N) => Plain | undefined;

/**
 * Describes the object at a path. The result is undefined if that is unknown, or if nothing has to exist there.
 *
 * @template N the settings that the function uses. `defineStep` checks that the kind declares them.
 */
export type Occupies<N extends string = string> = (setting: SettingReader<N>) => Occupant<N> | undefined;

/** A path on the host that no setting spells out. */
export interface DerivedPath<N extends string = string> {
  /**
   * Absolute, with settings in braces: `/etc/sudoers.d/{name}`. An unset one stands for its `default`; without that, the
   * object has no such path.
   */
  readonly pattern: string;
  /** A setting that, when set, puts the object elsewhere. */
  readonly unless?: N;
  readonly occupies: Occupies<N>;
}

export interface AttributeSchema<P extends Plain = Plain> extends AttributeOptions<P> {
  readonly type: Type;
}

/** A nested block. Without it its value is null, or an empty list if it may be repeated. */
export interface BlockSchema {
  readonly description: string;
  /**
   * Whether it may be repeated: its value is then a list of the blocks in the order written. Its
   * attributes must not be dynamic: all elements of a list have one type.
   */
  readonly repeated?: boolean;
  /** Of a group of attributes and blocks at most one may be set. */
  readonly oneOf?: string;
  readonly attributes: Readonly<Record<string, AttributeSchema>>;
  readonly blocks: Readonly<Record<string, BlockSchema>>;
  /** False for a block whose settings do not affect objects on the host. */
  readonly hostEffect?: boolean;
}

/** What a user can write in one kind of resource. */
export interface ResourceSchema extends BlockSchema {
  /** Paths of the object besides those of attributes with `occupies`: purges spare them, and contradictions are reported. */
  readonly paths?: readonly DerivedPath[];
  /** Of the plug-in program that declared it: a saved plan is for that program alone. */
  readonly checksum?: string;
  /** Version of the stored form. A new version needs an upgrade function. */
  readonly version: number;
  /**
   * Makes what was stored in an older form what today's would be.
   *
   * @param stored as it was written: attributes may be missing, null, or of other types than today's
   * @param version that it has, below today's
   */
  readonly upgrade?: (stored: JsonObject, version: number) => JsonObject;
}

/** A declared attribute whose known, non-null values have the type `T`. */
export interface Attribute<T> extends AttributeSchema {
  /** Carries `T` for type inference. It does not exist at run time. */
  readonly "~value": T;
}

/** An attribute whose options name only the settings `N`. */
export interface References<N> {
  /** Carries `N` for type checks. It does not exist at run time. */
  readonly "~references": N;
}

/** The names of other settings that occur in the options `O`. */
type ReferencedNames<O> =
  | (O extends { readonly follows: readonly (infer N)[] } ? N : never)
  | (O extends { readonly reveals: readonly (infer N)[] } ? N : never)
  | (O extends { readonly writeOnly: infer N } ? N : never)
  | (O extends { readonly twin: infer N } ? N : never)
  | (O extends { readonly occupies: () => unknown }
      ? never
      : O extends { readonly occupies: Occupies<infer N> }
        ? N
        : never);

/** The options that change the type in which a kind sees the attribute. */
type TypeFlag = "required" | "computed" | "identity" | "observed" | "default" | "inheritsHostValue";

/** An {@link Attribute} that remembers the literal values of the flags in its options `O`, and the settings that they name. */
export type DeclaredAttribute<T, O> = Attribute<T> &
  Pick<O, TypeFlag & keyof O> &
  References<ReferencedNames<O>>;

/** Rejects unknown options, which TypeScript would accept in an argument whose type it infers. */
type KnownOptions<O> = {
  readonly [K in Exclude<keyof O, keyof AttributeOptions>]: `${K & string} is not an option`;
};

/** Returns a function that declares attributes of one type. `P` is the type that `check` and `equivalent` receive. */
const createAttributeFactory =
  <P extends Plain, T = P>(type: Type) =>
  <const O extends AttributeOptions<P>>(options: O & KnownOptions<O>): NoInfer<DeclaredAttribute<T, O>> =>
    ({ ...options, type }) as unknown as DeclaredAttribute<T, O>;

/** Declares a string attribute. */
export const string = createAttributeFactory<string>(stringType);
/** Declares a number attribute. */
export const number = createAttributeFactory<number>(numberType);
/** Declares a boolean attribute. */
export const bool = createAttributeFactory<boolean>(boolType);
/** Declares an attribute of any type. For example, `triggers` may hold strings and maps side by side. */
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

/** Declares an attribute of a composite type, such as an object of facts. */
export const ofType = <const O extends AttributeOptions>(
  type: Type,
  options: O & KnownOptions<O>,
): NoInfer<DeclaredAttribute<Plain, O>> => createAttributeFactory<Plain>(type)<O>(options);

/** Declares a string attribute with a fixed set of values. Its type is the union of these values. */
export const oneOf = <const W extends string, const O extends AttributeOptions<NoInfer<W>>>(
  words: readonly W[],
  options: O & KnownOptions<O>,
): NoInfer<DeclaredAttribute<W, O>> =>
  createAttributeFactory<W>(stringType)<O>({
    ...options,
    choices: words,
    check: (value: W, show: Show) =>
      words.includes(value)
        ? undefined
        : `must be one of ${words.map((word) => `"${word}"`).join(", ")}${show(`, not "${value}"`)}`,
  });

/** The object type that values of this schema have: attributes first, then blocks. All share it, which makes comparing fast. */
export const schemaType = memoize((schema: BlockSchema): Type => {
  const types: Record<string, Type> = {};
  for (const [name, declared] of Object.entries(schema.attributes)) types[name] = declared.type;
  for (const [name, block] of Object.entries(schema.blocks)) types[name] = blockType(block);
  return objectOf(types);
});

/** @param fields one for each attribute and block */
export const objectOfSchema = (schema: BlockSchema, fields: ReadonlyMap<string, Value>): Value =>
  objectOfType(schemaType(schema) as Extract<Type, { kind: "object" }>, fields);

/** With their names. */
export const attributeEntries = memoize(
  (schema: BlockSchema): readonly (readonly [string, AttributeSchema])[] => Object.entries(schema.attributes),
);

/** The type of a nested block in its parent: an object, or a list of objects. */
export const blockType = (block: BlockSchema): Type =>
  block.repeated ? listOf(schemaType(block)) : schemaType(block);

/** The value of an absent nested block in its parent. */
export const absentBlock = (block: BlockSchema): Value =>
  block.repeated ? { type: blockType(block), data: [] } : nullValue(blockType(block));

/** Whether the configuration may set the attribute. */
export const isConfigurable = (schema: AttributeSchema): boolean =>
  (schema.required ?? false) || (schema.optional ?? false);

/** Whether anything of such an object is read from its host. Nothing is of a command that was run. */
export const isObservable = ({ attributes }: BlockSchema): boolean =>
  Object.values(attributes).some(({ observed }) => observed);
