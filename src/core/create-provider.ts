/**
 * @module Makes the provider that both engines call.
 */

import { setMaxListeners } from "node:events";
import { PlainError } from "../diagnostics/defect.ts";
import { type Diagnostic, withoutFailureCause } from "../diagnostics/diagnostic.ts";
import { providerBlock } from "../host/login/index.ts";
import type { SessionPool } from "../host/ssh/index.ts";
import { isCheckoutUntrusted } from "../platform/files/boundary.ts";
import type { Kind } from "../resources/framework/kind.ts";
import { dataSources, kindsGeneration, kinds as registeredKinds } from "../resources/index.ts";
import { fieldsOf } from "../revision/proposal.ts";
import { mintRevision } from "../revision/revision.ts";
import type { ResourceSchema } from "../values/schema/schema.ts";
import { isNull } from "../values/value.ts";
import { applyResource } from "./apply/apply-resource.ts";
import { createFirstWrites } from "./apply/first-writes.ts";
import { createRenewals } from "./apply/renewals.ts";
import { createRunObjects } from "./apply/run-objects.ts";
import { createTurns } from "./concurrency.ts";
import { type Context, configuredWith } from "./context.ts";
import { createSecrets } from "./hosts/conceal.ts";
import { withBecomeAdvice } from "./hosts/host-diagnostics.ts";
import { importResource } from "./import/import-resource.ts";
import { recordPlannedMembers } from "./members/track-members.ts";
import { plainObject } from "./objects.ts";
import { lookForExisting } from "./plan/plan-check.ts";
import { planResource } from "./plan/plan-resource.ts";
import { createPlannedChanges, type PlannedChanges } from "./plan/planned-changes.ts";
import type { ApplyRequest, ApplyResponse, Provider, ProviderSchema } from "./provider.ts";
import { createFactReader } from "./read/fact-reader.ts";
import { createKnownNames } from "./read/known-names.ts";
import { createMachines } from "./read/machines.ts";
import { readData } from "./read/read-data.ts";
import { readResource } from "./read/read-resource.ts";
import { restrictReads } from "./read/untrusted-reads.ts";
import { applySeries } from "./series/apply-series.ts";
import { createSlowHashes } from "./stored/slow-hash.ts";
import { createStateUpgrader } from "./stored/state-upgrader.ts";
import { validateBlock, validateResource } from "./validate/validate.ts";

/** Made when it is first asked for, and again when a kind has come or gone. */
function schemaOf(kinds: ReadonlyMap<string, Kind>): ProviderSchema {
  let resources = new Map<string, ResourceSchema>();
  let generation: number | undefined;
  return {
    provider: providerBlock,
    dataSources: new Map([...dataSources].map(([type, { schema }]) => [type, schema])),
    get resources() {
      if (generation !== kindsGeneration())
        resources = new Map([...kinds].map(([type, kind]) => [type, kind.schema]));
      generation = kindsGeneration();
      return resources;
    },
  };
}

/** The schema of the kinds of this process: the shipped ones, and those of plug-ins. */
export const providerSchema = schemaOf(registeredKinds);

export interface ProviderOptions {
  readonly sessions: SessionPool;
  /** Makes revisions; only tests replace it. */
  readonly mint?: () => string;
  /** Kinds by type. Default: all kinds of this process. */
  readonly kinds?: ReadonlyMap<string, Kind>;
  /** What an earlier provider of the same run has planned; by default nothing. */
  readonly plannedChanges?: PlannedChanges;
  /** What went wrong before the schema was complete: whoever asks for it gets these instead. */
  readonly problems?: readonly Diagnostic[];
  /** Whether the engine omits the sensitive paths from requests, so that all settings are searched for registered secrets. */
  readonly lacksSensitivePaths?: boolean;
}

export function createProvider({
  sessions,
  mint = mintRevision,
  kinds = registeredKinds,
  plannedChanges = createPlannedChanges(),
  problems = [],
  lacksSensitivePaths = false,
}: ProviderOptions): Provider {
  const stopping = new AbortController();
  // One listener for each host that is waited for.
  setMaxListeners(0, stopping.signal);
  const names = createKnownNames();
  const context: Context = {
    kinds,
    sessions,
    mint,
    facts: isCheckoutUntrusted() ? restrictReads(createFactReader(names)) : createFactReader(names),
    names,
    machines: createMachines(),
    turns: createTurns(),
    hashes: createSlowHashes(),
    plannedChanges,
    objects: createRunObjects(names),
    changedLocks: new Set(),
    writes: createFirstWrites(),
    renewals: createRenewals(),
    stopping: stopping.signal,
    configured: { now: configuredWith(undefined, undefined) },
    down: new Set(),
    entered: new Set(),
  };
  const kindOf = (type: string): Kind => {
    const kind = kinds.get(type);
    if (kind === undefined) throw new PlainError(`unknown resource type ${type}`);
    return kind;
  };
  const upgradeState = createStateUpgrader();
  const secrets = createSecrets(sessions, lacksSensitivePaths);
  const hiding = <R extends { readonly diagnostics: readonly Diagnostic[] }>(
    response: R,
    own: readonly string[],
  ): R =>
    response.diagnostics.length === 0
      ? response
      : { ...response, diagnostics: secrets.hide(response.diagnostics, own) };
  /** Learns the request's secrets. @returns adds advice to its response, and hides them there */
  const applying = (request: ApplyRequest) => {
    const { planned, prior, config, sensitivePaths } = request;
    const { schema } = kindOf(request.type);
    const own = [
      ...secrets.learn(schema, isNull(planned) ? prior : planned, sensitivePaths),
      // Write-only values are only in the configuration.
      ...secrets.learn(schema, config),
    ];
    return (response: ApplyResponse): ApplyResponse => {
      const advised = withBecomeAdvice(context.configured.now, request, response);
      return hiding({ ...advised, diagnostics: advised.diagnostics.map(withoutFailureCause) }, own);
    };
  };
  return {
    schema: kinds === registeredKinds ? providerSchema : schemaOf(kinds),
    problems,
    validateProviderConfig: (config) =>
      secrets.hide(validateBlock(providerBlock, config, []), secrets.learn(providerBlock, config)),
    configure(config) {
      const settings = fieldsOf(config);
      secrets.learn(providerBlock, config);
      context.configured.now = configuredWith(settings?.get("ssh"), settings?.get("circuit_logins"));
      return [];
    },
    validateResourceConfig(type, config) {
      const kind = kindOf(type);
      return secrets.hide(validateResource(kind, config), secrets.learn(kind.schema, config));
    },
    validateDataConfig(type, config) {
      const source = dataSources.get(type)!;
      return secrets.hide(validateResource(source, config), secrets.learn(source.schema, config));
    },
    async readData(request) {
      const source = dataSources.get(request.type)!;
      const own = secrets.learn(source.schema, request.config, request.sensitivePaths);
      return hiding(await readData(context, source, request), own);
    },
    upgradeState: (type, version, json) => upgradeState(type, kindOf(type).schema, version, json),
    async readResource(request) {
      const { schema } = kindOf(request.type);
      const own = secrets.learn(schema, request.current, request.sensitivePaths);
      return hiding(await readResource(context, request), own);
    },
    async planResource(request) {
      const { schema } = kindOf(request.type);
      const own = [
        ...secrets.learn(schema, request.config, request.sensitivePaths),
        ...secrets.learn(schema, request.prior),
      ];
      return hiding(await planResource(context, request), own);
    },
    recordUnplanned: (request, planned) =>
      recordPlannedMembers(context, kindOf(request.type), request, planned),
    lookForExisting(request) {
      return lookForExisting(context, kindOf(request.type), request);
    },
    async applyResource(request) {
      const finish = applying(request);
      return finish(await applyResource(context, request));
    },
    series: {
      familyOf(type, planned) {
        const kind = kindOf(type);
        return kind.role === "step" ? kind.batch?.family(plainObject(planned)) : undefined;
      },
      apply(requests, { begin, ended }) {
        const finish = requests.map(applying);
        return applySeries(context, requests, {
          begin,
          ended: (i, response) => ended(i, response && finish[i]!(response)),
        });
      },
    },
    async importResource(type, id, login) {
      const ssh = kindOf(type).schema.blocks.ssh;
      const own = ssh === undefined || login === undefined ? [] : secrets.learn(ssh, login);
      return hiding(await importResource(context, type, id, login), own);
    },
    stop() {
      stopping.abort();
    },
    close: () => sessions.close(),
  };
}
