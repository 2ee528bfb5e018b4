/**
 * @module What a kind's custom plan logic sees and may change (P1–P3).
 */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../diagnostics/diagnostic.ts";
import { valuesEqual } from "../values/equal.ts";
import { at, formatPath, type Path } from "../values/path.ts";
import { fromPlain, type MaybeUnknown, type Plain, toPlain } from "../values/plain.ts";
import { type Attribute, type BlockSchema, isConfigurable } from "../values/schema/schema.ts";
import { isNull, isUnknown, unknownValue, type Value } from "../values/value.ts";
import { getPath, isWhollyKnown } from "../values/walk.ts";
import { type Fields, sameOnHost } from "./proposal.ts";

/** An attribute's name, or a path into it. */
export type AttributePath<S = AnyAttributes> = Name<S> | Path;

/** The declarations of a kind that is not known statically. */
type AnyAttributes = Readonly<Record<string, Attribute<Plain>>>;

type Name<S> = keyof S & string;

type KnownValue<A> = (A extends Attribute<infer T> ? T : never) | null;

/** The value that a name or path selects. A path may select a value of any type. */
type Selected<S, T> = T extends keyof S ? MaybeUnknown<KnownValue<S[T]>> : Plain;

/** Like {@link Selected}, in an object from the state, where every value is known. */
type SelectedStored<S, T> = T extends keyof S ? KnownValue<S[T]> : Plain;

/** Programming error of a kind: its plan logic did what it must not. */
class PlanLogicError extends Error {
  override readonly name = "PlanLogicError";
}

/** What {@link ResourceDiff} worked on and found, taken by `decide` when the custom logic is done. */
export interface DiffOutcome {
  readonly planned: Map<string, Value>;
  readonly forced: readonly Path[];
  readonly diagnostics: readonly Diagnostic[];
}

/** What a difference is about. */
export interface DiffInstance {
  readonly type: string;
  readonly schema: BlockSchema;
  readonly config: Fields;
  readonly prior: Fields | undefined;
  /** The object as last applied: `prior` without drift. */
  readonly applied: Fields | undefined;
  /** Settings that somebody else owns; the configuration has the observed values instead. */
  readonly theirs: ReadonlySet<string>;
  /** Exact names of what settings had on the host when it was read last. */
  readonly exact?: ReadonlyMap<string, string>;
}

/**
 * The difference between the prior and the planned object of one instance. Reading gives plain data, with `Unknown`
 * where a value is not known yet. Only computed attributes may be written. Never made for a destroy.
 *
 * @template S the declarations of the kind's settings, against which names and values are checked
 */
export class ResourceDiff<S = AnyAttributes> {
  readonly #type: string;
  readonly #schema: BlockSchema;
  readonly #config: Fields;
  readonly #prior: Fields | undefined;
  readonly #applied: Fields | undefined;
  readonly #theirs: ReadonlySet<string>;
  readonly #exact: ReadonlyMap<string, string> | undefined;
  readonly #planned: Map<string, Value>;
  readonly #forced: Path[] = [];
  readonly #diagnostics: Diagnostic[] = [];

  /** @param planned the proposal; this object owns it from now on */
  constructor(instance: DiffInstance, planned: Map<string, Value>) {
    this.#type = instance.type;
    this.#schema = instance.schema;
    this.#config = instance.config;
    this.#prior = instance.prior;
    this.#applied = instance.applied;
    this.#theirs = instance.theirs;
    this.#exact = instance.exact;
    this.#planned = planned;
  }

  /** Whether somebody else owns the setting: what follows from it stays as it was observed, too. */
  isIgnored(name: Name<S>): boolean {
    return this.#theirs.has(name);
  }

  /** Whether there is no prior object. */
  get creating(): boolean {
    return this.#prior === undefined;
  }

  /** The planned value. */
  get<T extends AttributePath<S>>(target: T): Selected<S, T> {
    return this.#plain(this.#planned, target) as Selected<S, T>;
  }

  /** What the configuration says; null where it says nothing. */
  config<T extends AttributePath<S>>(target: T): Selected<S, T> {
    return this.#plain(this.#config, target) as Selected<S, T>;
  }

  /** The value before; null when there is no prior object. */
  prior<T extends AttributePath<S>>(target: T): SelectedStored<S, T> {
    return (this.#prior === undefined ? null : this.#plain(this.#prior, target)) as SelectedStored<S, T>;
  }

  /** The value as last applied, before any drift; null when there is no prior object. */
  lastApplied<T extends AttributePath<S>>(target: T): SelectedStored<S, T> {
    return (this.#applied === undefined ? null : this.#plain(this.#applied, target)) as SelectedStored<S, T>;
  }

  /** Whether the planned value differs from the prior one, or there is no prior one. */
  hasChange(target: AttributePath<S>): boolean {
    const path = toPath(target);
    const before = this.#prior === undefined ? undefined : this.#value(this.#prior, path);
    const after = this.#value(this.#planned, path);
    return before === undefined || after === undefined ? before !== after : !valuesEqual(before, after);
  }

  /** Whether the planned value of a setting means something else on the host than the prior one. */
  hasEffectiveChange(name: Name<S>): boolean {
    if (!this.hasChange(name)) return false;
    const [before, after, attribute] = [
      this.#prior?.get(name),
      this.#planned.get(name)!,
      this.#schema.attributes[name]!,
    ];
    const isAsApplied = before !== undefined && valuesEqual(before, this.#applied?.get(name) ?? before);
    return !(isAsApplied && sameOnHost(attribute, before, after, this.#exact?.get(name)));
  }

  /** Whether the planned value is wholly known. */
  isKnown(target: AttributePath<S>): boolean {
    const value = this.#value(this.#planned, toPath(target));
    return value === undefined || isWhollyKnown(value);
  }

  /** Gives a computed attribute, which the configuration leaves out, a value. */
  setNew<N extends Name<S>>(name: N, value: MaybeUnknown<KnownValue<S[N]>>): void {
    this.#planned.set(name, fromPlain(value as Plain, this.#writable(name).type));
  }

  /** Says that a computed attribute will be known after apply. */
  setNewComputed(name: Name<S>): void {
    this.#planned.set(name, unknownValue(this.#writable(name).type));
  }

  /** Takes the planned change of a computed attribute back. */
  clear(name: Name<S>): void {
    const { type } = this.#writable(name);
    this.#planned.set(name, this.#prior?.get(name) ?? unknownValue(type));
  }

  /** Makes the change at `target` one that needs a new object. */
  forceReplace(target: AttributePath<S>): void {
    const path = toPath(target);
    if (!this.hasChange(path))
      throw this.#misuse(path, "cannot force a replacement because it does not change");
    if (!this.creating) this.#forced.push(path);
  }

  /** Refuses the plan because of the value at `target`. */
  veto(target: AttributePath<S>, code: string, summary: string, detail: string): void {
    this.#diagnostics.push(errorDiagnostic(code, summary, detail, { attribute: toPath(target) }));
  }

  /** Lets the plan stand, with a warning about the value at `target`. */
  warn(target: AttributePath<S>, code: string, summary: string, detail: string): void {
    this.#diagnostics.push(warningDiagnostic(code, summary, detail, { attribute: toPath(target) }));
  }

  /** The result of the comparison. */
  outcome(): DiffOutcome {
    return { planned: this.#planned, forced: this.#forced, diagnostics: this.#diagnostics };
  }

  #plain(fields: Fields, target: AttributePath): Plain {
    const value = this.#value(fields, toPath(target));
    return value === undefined ? null : toPlain(value);
  }

  #value(fields: Fields, path: Path): Value | undefined {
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
      throw this.#misuse(at(name), "cannot be set because the configuration sets it");
    }
    return attribute;
  }

  #misuse(path: Path, problem: string): PlanLogicError {
    return new PlanLogicError(`Invalid plan logic in ${this.#type}: ${formatPath(path)} ${problem}.`);
  }
}

const toPath = (target: AttributePath): Path => (typeof target === "string" ? at(target) : target);
