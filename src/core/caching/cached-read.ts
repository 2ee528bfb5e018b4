/** @module Compares a stored object with its host once for each distinct combination of settings and facts. */
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { RecentResults } from "../../values/caching/recent-results.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { belongsToInstance, exactNames } from "../read/step-facts.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { cachesResults, getSettingsGroup, haveSameSettings } from "./same-settings.ts";

/** See `PrivateData.exact`. */
type ExactNames = ReadonlyMap<string, string>;

/** The part of a refresh that does not depend on the host. */
export class CachedRead {
  /** The settings as a plain object. Its `ssh` block and `revision` may be those of another instance. */
  readonly object: PlainObject;
  readonly #kind: StepKind;
  readonly #applied: Value;
  #match: { readonly facts: unknown; readonly wasCreated: boolean; readonly exact: ExactNames } | undefined;

  constructor(kind: StepKind, applied: Value) {
    this.object = plainObject(applied);
    this.#kind = kind;
    this.#applied = applied;
  }

  /**
   * Checks whether the facts show the object exactly as it was applied, with nothing to report.
   *
   * @param wasCreated whether Conn3x is known to have created the object
   * @returns the exact names that the facts contain, or undefined if the facts need the complete comparison
   */
  match(found: ReadResult<unknown>, wasCreated: boolean): ExactNames | undefined {
    const kind = this.#kind;
    if (found.state !== "present" || found.isUnconfirmed || !cachesResults(kind)) return undefined;
    const { facts } = found;
    if (this.#match?.wasCreated === wasCreated && isSameData(this.#match.facts, facts))
      return this.#match.exact;
    if (!belongsToInstance(kind, facts, this.object, wasCreated)) return undefined;
    const seen = observeObject(kind, this.object, facts);
    if (withPlain(kind.schema, this.#applied, seen) !== this.#applied) return undefined;
    if (kind.read.warnings?.(toReadRequest(kind, this.object, facts))?.length) return undefined;
    this.#match = { facts, wasCreated, exact: exactNames(kind, facts, seen) };
    return this.#match.exact;
  }
}

export type ReadCache = RecentResults<Value, CachedRead>;

export const createReadCache = (): ReadCache => new RecentResults(haveSameSettings);

/** Returns the cached read of all instances with the same last applied settings. */
export const findCachedRead = (cache: ReadCache, kind: StepKind, applied: Value): CachedRead =>
  cachesResults(kind)
    ? cache.get(getSettingsGroup(kind, applied), applied, () => new CachedRead(kind, applied))
    : new CachedRead(kind, applied);
