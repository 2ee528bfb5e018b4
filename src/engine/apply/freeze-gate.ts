/**
 * @module Decides which hosts an apply leaves out because of a freeze (rule P8). A host is left out if its own machine or
 * the target of one of its changes is frozen, unless the apply has already started on it. All engines of Conn3x use it.
 */

import { describeFreeze, type Freeze, isDelegated, isLiveReadType, type Provider } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import type { ActionChange } from "../../revision/handlers/maintenance-change.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import type { PlannedChange } from "../plan.ts";

/** The properties of a planned instance that determine which machines it needs. */
interface GatedChange extends ActionChange, Pick<PlannedChange, "address" | "host" | "isShared"> {
  readonly resource: string;
  /** The `ssh` block of a deletion, if it differs from the stored one. */
  readonly login?: Value | undefined;
}

/** A host that is left out, with its changes. */
export interface FreezeExclusion<Change> {
  readonly changes: readonly Change[];
  readonly warning: Diagnostic;
}

type FreezeReader = Pick<Provider, "readFreeze">;

/** The time in milliseconds for which a check permits the start of a host. A host that waits longer is checked again. */
const maxCheckAgeMs = 3000;

export class FreezeGate<Change> {
  /** The hosts that have been left out so far. */
  readonly exclusions = new Map<string, FreezeExclusion<Change>>();
  readonly #describe: (change: Change) => GatedChange;
  readonly #byHost: ReadonlyMap<string, readonly Change[]>;
  /** The changing shared handlers, each with the resources that notify it. */
  readonly #shared: readonly (readonly [GatedChange, readonly string[]])[];
  readonly #started = new Set<string>();
  readonly #checks = new Map<string, { readonly result: Promise<void>; ended?: number }>();

  /** @param changes all planned instances, including the unchanged ones, which supply the login of their host */
  constructor(
    changes: readonly Change[],
    describe: (change: Change) => GatedChange,
    { resources }: LoadedConfiguration,
  ) {
    this.#describe = describe;
    this.#byHost = Map.groupBy(changes, (change) => getName(describe(change)));
    this.#shared = changes
      .filter((change) => describe(change).isShared)
      .map(describe)
      .filter(needsMachine)
      .map((handler) => [handler, resources.get(handler.resource)?.notifiers ?? []]);
  }

  /**
   * Reads the freezes that concern the hosts of some changes, and updates {@link exclusions}.
   * @param isFresh whether the plan has only just read the hosts, so that its results can be used
   */
  async check(changes: readonly Change[], provider: FreezeReader, isFresh = false): Promise<void> {
    const limiter = createHostLimiter();
    const names = new Set(changes.map((change) => getName(this.#describe(change))));
    await Promise.all(
      [...names].map((name) => limiter.run(name, () => this.#check(name, provider, isFresh))),
    );
  }

  /** Starts the host of a change, unless it is left out. Returns the exclusion in that case. */
  async admit(change: Change, provider: FreezeReader): Promise<FreezeExclusion<Change> | undefined> {
    const described = this.#describe(change);
    const name = getName(described);
    if (this.#started.has(name) || !isChange(described)) return undefined;
    const { result, ended = performance.now() } = this.#checks.get(name) ?? {};
    await (result && performance.now() - ended < maxCheckAgeMs ? result : this.#check(name, provider, false));
    if (!this.exclusions.has(name)) this.start(change);
    return this.exclusions.get(name);
  }

  /** Records that a change has begun, so that its host and the handlers that the host notifies are completed. */
  start(change: Change): void {
    const described = this.#describe(change);
    const name = getName(described);
    if (this.#started.has(name) || !isChange(described)) return;
    this.#started.add(name);
    if (this.#shared.length === 0) return;
    for (const handler of this.#listNotified(this.#byHost.get(name)!.map(this.#describe)))
      if (!this.exclusions.has(handler.address)) this.#started.add(handler.address);
  }

  #listNotified(own: readonly GatedChange[]): readonly GatedChange[] {
    return this.#shared.flatMap(([handler, notifiers]) =>
      own.some((step) => isChange(step) && notifiers.includes(step.resource)) ? handler : [],
    );
  }

  async #check(name: string, provider: FreezeReader, isFresh: boolean): Promise<void> {
    if (this.#started.has(name) || this.exclusions.has(name)) return;
    const check: { readonly result: Promise<void>; ended?: number } = {
      result: this.#read(name, provider, isFresh),
    };
    this.#checks.set(name, check);
    await check.result;
    check.ended = performance.now();
  }

  async #read(name: string, provider: FreezeReader, isFresh: boolean): Promise<void> {
    const changes = this.#byHost.get(name) ?? [];
    const own = changes.map(this.#describe);
    const changing = own.filter(needsMachine);
    if (changing.length === 0) return;
    // The changes may all run elsewhere, on behalf of a host that is frozen.
    const onHost = [...changing, ...own].find((one) => usesLogin(one) && !isDelegated(getObject(one)));
    const logins = new Map<DeclaredRoute | undefined, Value>();
    for (const change of [...(onHost ? [onHost] : []), ...changing, ...this.#listNotified(own)]) {
      const login = change.login ?? getSshBlock(getObject(change));
      const plain = login && unmarkDeep(login).value;
      if (plain) logins.getOrInsert(getDeclaredRoute(plain), plain);
    }
    const found = await Promise.all([...logins.values()].map((one) => provider.readFreeze?.(one, isFresh)));
    const freeze = found.find((one) => one !== undefined);
    if (freeze === undefined || this.#started.has(name)) return;
    this.exclusions.set(name, {
      changes: changes.filter((_, i) => isChange(own[i]!)),
      warning: exclusionWarning(own[0]!.host ?? name, freeze),
    });
  }
}

/** A shared handler and a resource outside the circuits are each treated like a host of their own. */
const getName = ({ host, isShared, address }: GatedChange): string =>
  isShared ? address : (host ?? address);

const getObject = ({ before, after }: GatedChange): Value => (isNull(after) ? before : after);

/** Reads, such as facts, still run on a frozen host, because other hosts can refer to them. */
const isChange = ({ decision, type }: GatedChange): boolean =>
  decision.action !== "none" && type.startsWith("conn3x_") && !isLiveReadType(type);

/** The host of a forgotten or skipped instance may no longer exist, so no connection must be attempted. */
const usesLogin = ({ decision, before, after }: GatedChange): boolean =>
  (decision.keeps === undefined || !isNull(after)) &&
  [before, after].some((object) => !isNull(object) && !isSkipped(object));

const needsMachine = (change: GatedChange): boolean => isChange(change) && usesLogin(change);

const exclusionWarning = (host: string, freeze: Freeze & { readonly host: string }): Diagnostic =>
  warningDiagnostic(
    "frozen-host-excluded",
    "Changes were left out because of a freeze",
    `The changes of ${host} were not applied, because ${freeze.host} is ${describeFreeze(freeze).replace(/\.?$/, ".")}\nRun the command again when the freeze has ended, or add -include-frozen.`,
    { host },
  );

/** Returns the hosts that an apply has left out because of a freeze, given the diagnostics of its outcome. */
export const listFrozenHosts = (diagnostics: readonly Diagnostic[]): readonly string[] =>
  [
    ...new Set(diagnostics.flatMap(({ code, host }) => (code === "frozen-host-excluded" && host) || [])),
  ].sort();
