/**
 * @module The API through which a resource type's `plan` hook reads and adjusts planned values (rules P1–P3). It is
 * similar to `ResourceDiff` in Terraform's SDK.
 */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import { getPath, isWhollyKnown, type ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { at, formatPath, type Path } from "../values/path.ts";
import { fromPlain, type MaybeUnknown, type Plain, toPlain } from "../values/plain-data.ts";
import { type Attribute, type BlockSchema, isConfigurable } from "../values/schema/schema.ts";
import { isNull, isUnknown, unknownValue, type Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";
import { isEquivalentOnHost } from "./proposed-new-state.ts";

/** The name of an attribute, or a path to a value inside it. */
export type AttributePath<S = UntypedAttributeDeclarations> = DeclaredAttributeName<S> | Path;

/** The fallback schema type, for resource types whose attributes are not known at compile time. */
type UntypedAttributeDeclarations = Readonly<Record<string, Attribute<Plain>>>;

type DeclaredAttributeName<S> = keyof S & string;

type KnownAttributeValue<A> = (A extends Attribute<infer T> ? T : never) | null;

/** The TypeScript type of the attribute named `T` in schema `S`. If `T` is a nested path, any value is possible. */
type ValueAtPath<S, T> = T extends keyof S ? MaybeUnknown<KnownAttributeValue<S[T]>> : Plain;

/** The TypeScript type of the attribute `T` in the state. Unlike a planned value, it can never be unknown. */
type StoredValueAtPath<S, T> = T extends keyof S ? KnownAttributeValue<S[T]> : Plain;

/** Thrown if a resource type's `plan` hook misuses {@link ResourceDiff}. It indicates a bug in that resource type. */
class PlanLogicError extends Error {
  override readonly name = "PlanLogicError";
}

/** The result of a `plan` hook: the planned values, the paths that force a replacement, and any diagnostics. */
export interface PlanHookResult {
  readonly planned: Map<string, Value>;
  readonly forced: readonly Path[];
  readonly diagnostics: readonly Diagnostic[];
}

/** The schema, configuration and prior state from which a {@link ResourceDiff} is created. */
export interface ResourceDiffInput {
  readonly type: string;
  readonly schema: BlockSchema;
  readonly config: ResourceAttributesAndBlocks;
  readonly prior: ResourceAttributesAndBlocks | undefined;
  /** The resource's attributes after the last apply. Unlike `prior`, they do not include later drift. */
  readonly applied: ResourceAttributesAndBlocks | undefined;
  /** The settings whose drift is ignored. For these, `config` holds the current values from the host. */
  readonly externallyManaged: ReadonlySet<string>;
  /**
   * The actual values found at the last refresh for settings that accept a pattern, such as the installed package
   * version for `"1.*"`.
   */
  readonly exact?: ReadonlyMap<string, string>;
  /** Whether an earlier update started and did not succeed. */
  readonly isUnfinished?: boolean;
  /** The write-only settings that have been edited since the last apply. */
  readonly rewritten?: ReadonlySet<string>;
  /** The paths that the engine reports as sensitive. */
  readonly sensitive?: readonly Path[] | undefined;
}

/**
 * Gives a resource type's `plan` hook access to the prior and planned values of one instance. Values are returned as
 * plain data, with `Unknown` for values that are not known yet. Only computed attributes can be set. The hook is not
 * called for a deletion.
 * @template S the resource type's schema, which is used to type-check attribute names and values
 */
export class ResourceDiff<S = UntypedAttributeDeclarations> {
  readonly #type: string;
  readonly #schema: BlockSchema;
  readonly #config: ResourceAttributesAndBlocks;
  readonly #prior: ResourceAttributesAndBlocks | undefined;
  readonly #applied: ResourceAttributesAndBlocks | undefined;
  readonly #externallyManaged: ReadonlySet<string>;
  readonly #exact: ReadonlyMap<string, string> | undefined;
  readonly #planned: Map<string, Value>;
  readonly #forced: Path[] = [];
  readonly #rewritten: ReadonlySet<string> | undefined;
  readonly #sensitive: readonly Path[];
  readonly #diagnostics: Diagnostic[] = [];

  /** Whether an earlier update of the instance started and did not succeed. */
  readonly isUnfinished: boolean;

  /** Creates a diff for one resource instance. The `planned` map is not copied, and is modified in place. */
  constructor(instance: ResourceDiffInput, planned: Map<string, Value>) {
    this.#type = instance.type;
    this.#schema = instance.schema;
    this.#config = instance.config;
    this.#prior = instance.prior;
    this.#applied = instance.applied;
    this.#externallyManaged = instance.externallyManaged;
    this.#exact = instance.exact;
    this.#rewritten = instance.rewritten;
    this.#sensitive = instance.sensitive ?? [];
    this.#planned = planned;
    this.isUnfinished = instance.isUnfinished ?? false;
  }

  /**
   * Checks whether drift in a setting is ignored. If so, the caller should also leave any attributes that are computed
   * from it, such as a content hash, unchanged.
   */
  isIgnored(name: DeclaredAttributeName<S>): boolean {
    return this.#externallyManaged.has(name);
  }

  /** Checks whether a setting has a sensitive value, in whole or in part. */
  isSensitive(name: DeclaredAttributeName<S>): boolean {
    return this.#sensitive.some(
      ([step]) => step !== undefined && "attribute" in step && step.attribute === name,
    );
  }

  /** Checks whether a write-only setting has been set, removed or given another value since the last apply. */
  isRewritten(name: DeclaredAttributeName<S>): boolean {
    return this.#rewritten?.has(name) ?? false;
  }

  /** Whether the resource is being created and therefore has no prior state. */
  get creating(): boolean {
    return this.#prior === undefined;
  }

  /** Returns the planned value of an attribute. */
  get<T extends AttributePath<S>>(target: T): ValueAtPath<S, T> {
    return this.#plain(this.#planned, target) as ValueAtPath<S, T>;
  }

  /** Returns the configured value of an attribute, or null if it is unset. */
  config<T extends AttributePath<S>>(target: T): ValueAtPath<S, T> {
    return this.#plain(this.#config, target) as ValueAtPath<S, T>;
  }

  /** Returns an attribute's value from the refreshed state, or null if the resource is being created. */
  prior<T extends AttributePath<S>>(target: T): StoredValueAtPath<S, T> {
    return (this.#prior === undefined ? null : this.#plain(this.#prior, target)) as StoredValueAtPath<S, T>;
  }

  /**
   * Returns an attribute's value after the last apply, ignoring later drift, or null if the resource is being created.
   */
  lastApplied<T extends AttributePath<S>>(target: T): StoredValueAtPath<S, T> {
    return (this.#applied === undefined ? null : this.#plain(this.#applied, target)) as StoredValueAtPath<
      S,
      T
    >;
  }

  /**
   * Checks whether the planned value differs from the prior value. Every attribute of a new object counts as changed.
   */
  hasChange(target: AttributePath<S>): boolean {
    const path = toPath(target);
    const before = this.#prior === undefined ? undefined : this.#value(this.#prior, path);
    const after = this.#value(this.#planned, path);
    return before === undefined || after === undefined ? before !== after : !valuesEqual(before, after);
  }

  /**
   * Checks whether a setting changes in a way that affects the host. A change in notation, such as `"644"` to `"0644"`,
   * does not count.
   */
  hasEffectiveChange(name: DeclaredAttributeName<S>): boolean {
    if (!this.hasChange(name)) return false;
    const [before, after, attribute] = [
      this.#prior?.get(name),
      this.#planned.get(name)!,
      this.#schema.attributes[name]!,
    ];
    const isAsApplied = before !== undefined && valuesEqual(before, this.#applied?.get(name) ?? before);
    return !(isAsApplied && isEquivalentOnHost(attribute, before, after, this.#exact?.get(name)));
  }

  /** Checks whether the planned value is fully known. */
  isKnown(target: AttributePath<S>): boolean {
    const value = this.#value(this.#planned, target);
    return value === undefined || isWhollyKnown(value);
  }

  /** Sets the planned value of a computed attribute that the configuration leaves unset. */
  setNew<N extends DeclaredAttributeName<S>>(name: N, value: MaybeUnknown<KnownAttributeValue<S[N]>>): void {
    this.#planned.set(name, fromPlain(value as Plain, this.#writable(name).type));
  }

  /** Marks a computed attribute as known only after apply. */
  setNewComputed(name: DeclaredAttributeName<S>): void {
    this.#planned.set(name, unknownValue(this.#writable(name).type));
  }

  /** Resets a computed attribute to its prior value, or to unknown for a new object. */
  clear(name: DeclaredAttributeName<S>): void {
    const { type } = this.#writable(name);
    this.#planned.set(name, this.#prior?.get(name) ?? unknownValue(type));
  }

  /** Makes the change at `target` force a replacement. Throws if the value at `target` does not change. */
  forceReplace(target: AttributePath<S>): void {
    const path = toPath(target);
    if (!this.hasChange(path))
      throw this.#misuse(path, "cannot force a replacement because its value has not changed");
    if (!this.creating) this.#forced.push(path);
  }

  /** Rejects the plan with an error about the value at `target`. */
  veto(target: AttributePath<S>, code: string, summary: string, detail: string): void {
    this.#diagnostics.push(errorDiagnostic(code, summary, detail, { attribute: toPath(target) }));
  }

  /** Adds a warning about the value at `target` without blocking the plan. */
  warn(target: AttributePath<S>, code: string, summary: string, detail: string): void {
    this.#diagnostics.push(warningDiagnostic(code, summary, detail, { attribute: toPath(target) }));
  }

  /** Returns the planned object, the paths that force a replacement, and the diagnostics. */
  outcome(): PlanHookResult {
    return { planned: this.#planned, forced: this.#forced, diagnostics: this.#diagnostics };
  }

  #plain(fields: ResourceAttributesAndBlocks, target: AttributePath): Plain {
    const value = this.#value(fields, target);
    return value === undefined ? null : toPlain(value);
  }

  #value(fields: ResourceAttributesAndBlocks, target: AttributePath): Value | undefined {
    const named = typeof target === "string" ? fields.get(target) : undefined;
    if (named !== undefined) return named;
    const path = toPath(target);
    const [first, ...rest] = path;
    const name = first !== undefined && "attribute" in first ? first.attribute : undefined;
    const value = name === undefined ? undefined : fields.get(name);
    if (value === undefined) throw this.#misuse(path, "is not an attribute of this kind");
    return getPath(value, rest);
  }

  #writable(name: string): { readonly type: Value["type"] } {
    const attribute = Object.hasOwn(this.#schema.attributes, name)
      ? this.#schema.attributes[name]
      : undefined;
    if (!attribute?.computed) throw this.#misuse(at(name), "cannot be set because it is not computed");
    const configured = this.#config.get(name)!;
    if (isConfigurable(attribute) && !isNull(configured) && !isUnknown(configured)) {
      throw this.#misuse(at(name), "cannot be set because it already has a value in the configuration");
    }
    return attribute;
  }

  #misuse(path: Path, problem: string): PlanLogicError {
    return new PlanLogicError(`Invalid plan logic in ${this.#type}: ${formatPath(path)} ${problem}.`);
  }
}

const toPath = (target: AttributePath): Path => (typeof target === "string" ? at(target) : target);
