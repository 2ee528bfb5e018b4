/** @module Creates the Conn3x provider, which serves the embedded engine as well as OpenTofu and Terraform. */

import { setMaxListeners } from "node:events";
import { type Diagnostic, withoutFailureCause } from "../diagnostics/diagnostic.ts";
import { DisplayableError } from "../diagnostics/internal-error.ts";
import { mask } from "../diagnostics/program-output.ts";
import { getSshBlock, providerBlock } from "../host/login/index.ts";
import type { CopyReport } from "../host/shell/copies/copy-reports.ts";
import type { SessionPool } from "../host/ssh/index.ts";
import { isCheckoutUntrusted } from "../platform/files/file-access-boundary.ts";
import { toConfigRequest } from "../resources/framework/hook-requests.ts";
import type { Kind } from "../resources/framework/kind.ts";
import { dataSources, kindsGeneration, kinds as registeredKinds } from "../resources/index.ts";
import { LazyMap } from "../values/lazy-map.ts";
import { children, getFields } from "../values/nested-values.ts";
import type { BlockSchema, ResourceSchema } from "../values/schema/schema.ts";
import {
  collectStrings,
  registerDocumentValues,
  registerSecrets,
} from "../values/secrets/secret-registry.ts";
import { isNull, nullValue, type Value } from "../values/value.ts";
import { runFinalChecks } from "./apply/final-checks.ts";
import { prefetchContent, prefetchInBackground } from "./apply/prefetch-content.ts";
import { isRepeatable, resumeApply, saveApplyMemory } from "./apply/resume-apply.ts";
import { applyWithRetries } from "./apply/retries.ts";
import { wouldChangeHost } from "./apply/would-change-host.ts";
import { createCachedResults } from "./caching/cached-results.ts";
import { validateOnce } from "./caching/cached-validation.ts";
import { createWriteGate } from "./change/write-gate.ts";
import { createKeyedMutex } from "./concurrency.ts";
import { addCopyReports } from "./copies/copy-diagnostics.ts";
import { checkCopyLimits } from "./copies/copy-settings.ts";
import { recordSecretFiles } from "./copies/secret-files.ts";
import { applyOnCurrentHost, planOnCurrentHost } from "./current-host.ts";
import { createEphemeralResourceProvider } from "./ephemeral/ephemeral-resource-provider.ts";
import { hasDeferredStart } from "./handlers/deferred-start.ts";
import {
  recallHandler,
  recordConfigured,
  recordSuperseded,
  refreshWithLateRemovals,
  withLateRemovals,
} from "./handlers/late-removals.ts";
import { createRestartTracker } from "./handlers/restart-tracker.ts";
import { getCurrentLogin } from "./host-lifecycle/current-login.ts";
import { type EngineRun, EngineWalk } from "./host-lifecycle/engine-walk.ts";
import { createLateHostCheck } from "./host-lifecycle/late-hosts.ts";
import { withPostponedChanges } from "./host-lifecycle/postponed-changes.ts";
import { refreshInstance } from "./host-lifecycle/refresh-instance.ts";
import { RequestTracker } from "./host-lifecycle/request-tracker.ts";
import { StoredGroups } from "./host-lifecycle/stored-groups.ts";
import { withFreezeWarning } from "./hosts/frozen-host.ts";
import { withBecomeAdvice } from "./hosts/host-diagnostics.ts";
import { maskRequest } from "./hosts/mask-request.ts";
import { createSecretMasker, type Unmasking } from "./hosts/secret-masker.ts";
import type { StepOutputListener } from "./hosts/step-output.ts";
import { withTargetFailures } from "./hosts/target-failures.ts";
import { importResource } from "./import/import-resource.ts";
import { findIdentitySchema } from "./import/resource-identity.ts";
import { finishHolds, recordFailure } from "./network/finish-holds.ts";
import { recordPeer } from "./objects/object-peers.ts";
import { deleteSavedOrigins } from "./ownership/origin-records.ts";
import { recordPlannedInstance } from "./ownership/step-scope.ts";
import { findExistingObject } from "./plan/plan-check.ts";
import { createPlannedChanges, type PlannedChanges } from "./plan/planned-changes.ts";
import type { ApprovedChangeLookup } from "./preflight/approved-change.ts";
import type { ApplyRequest, ApplyResponse, Provider, ProviderSchema } from "./provider.ts";
import { findSession, type ProviderContext, withoutConnecting } from "./provider-context.ts";
import { checkProviderEnvironment, readProviderSettings } from "./provider-settings.ts";
import { createCanonicalNames } from "./read/canonical-names.ts";
import { createFactReader } from "./read/fact-reader.ts";
import { findHiddenText } from "./read/find-hidden-text.ts";
import { listDeliveredFiles } from "./read/list-delivered-files.ts";
import { createMachineRegistry } from "./read/machine-registry.ts";
import { readData } from "./read/read-data-source.ts";
import { createRecentRefreshes } from "./read/recent-refreshes.ts";
import { restrictReads } from "./read/untrusted-reads.ts";
import { recordHandler, restoreUnfinished, watchFailures } from "./restore/index.ts";
import { RestoreRecords } from "./restore/restore-records.ts";
import { applyStepBatch } from "./step-batch/apply-step-batch.ts";
import { decodePrivate } from "./stored/private-data.ts";
import { createSlowHasher } from "./stored/secret-hash.ts";
import { recordSensitiveSettings } from "./stored/sensitive-settings.ts";
import { createStateUpgrader } from "./stored/state-upgrader.ts";
import { plainObject } from "./terraform-value-conversion.ts";
import { validateBlock, validateResource } from "./validate/validate.ts";

/**
 * Creates the provider schema. The resource schemas are collected on first use, and again whenever a resource type is
 * added or removed.
 */
function createProviderSchema(kinds: ReadonlyMap<string, Kind>): ProviderSchema {
  let resources: ReadonlyMap<string, ResourceSchema> = new Map();
  let generation: number | undefined;
  return {
    provider: providerBlock,
    dataSources: LazyMap.from(dataSources, ({ schema }) => schema),
    findIdentity(type) {
      const kind = kinds.get(type);
      return kind && findIdentitySchema(kind);
    },
    get resources() {
      if (generation !== kindsGeneration()) resources = LazyMap.from(kinds, ({ schema }) => schema);
      generation = kindsGeneration();
      return resources;
    },
  };
}

/** The provider schema for all registered resource types, including the types that plug-ins add. */
export const providerSchema = createProviderSchema(registeredKinds);

export interface ProviderOptions {
  readonly sessions: SessionPool;
  /** The resource type implementations, keyed by type name such as `conn3x_file`. Defaults to all registered types. */
  readonly kinds?: ReadonlyMap<string, Kind>;
  /** The changes that were planned by a previous provider instance in the same run. Empty by default. */
  readonly plannedChanges?: PlannedChanges;
  /**
   * Errors that occurred while loading resource types, for example from a broken plug-in. Schema requests fail with
   * these errors.
   */
  readonly problems?: readonly Diagnostic[];
  /** See {@link ProviderContext.engine}. Defaults to `embedded`. */
  readonly engine?: ProviderContext["engine"];
  /** Describes the command of an external engine. It is called with each configuration of the provider. */
  readonly describeRun?: (config: Value) => EngineRun;
  /** Returns the changes that the caller is applying, so that the provider can check a host before its first write (rule P5). */
  readonly listApprovedChanges?: ApprovedChangeLookup;
  /** Defaults to `available` with the embedded engine, and to `unsupported` otherwise. */
  readonly unmasking?: Unmasking;
  /** Receives the whole output of commands and package managers during an apply. */
  readonly onStepOutput?: StepOutputListener | undefined;
}

/** Creates a provider that reaches hosts through the given session pool and masks secrets in its diagnostics. */
export function createProvider({
  sessions,
  kinds = registeredKinds,
  plannedChanges = createPlannedChanges(),
  problems = [],
  engine = "embedded",
  describeRun = () => ({}),
  listApprovedChanges,
  unmasking = engine === "embedded" ? "available" : "unsupported",
  onStepOutput,
}: ProviderOptions): Provider {
  const stopping = new AbortController();
  // Every host that is being polled adds an abort listener, which would exceed Node's default listener limit.
  setMaxListeners(0, stopping.signal);
  const names = createCanonicalNames();
  const writes = createWriteGate();
  const facts = createFactReader(names, createRecentRefreshes(writes.hasBegunAnywhere), stopping.signal);
  const context: ProviderContext = {
    kinds,
    sessions,
    facts: isCheckoutUntrusted() ? restrictReads(facts) : facts,
    names,
    cache: createCachedResults(),
    machines: createMachineRegistry(),
    locks: createKeyedMutex(),
    hashes: createSlowHasher(),
    plannedChanges,
    peers: new Map(),
    guardedPaths: new Map(),
    writes,
    listApprovedChanges,
    hostChecks: new Map(),
    restarts: createRestartTracker(writes.changeCount),
    finalChecks: new Map(),
    restores: new RestoreRecords(),
    fileHolds: new Map(),
    stopping: stopping.signal,
    configured: { now: readProviderSettings(undefined, {}) },
    engine,
    walk: new EngineWalk(),
    localTrees: new Map(),
    ansibleScans: new Map(),
    prefetches: new Map(),
  };
  const getKind = (type: string): Kind => {
    const kind = kinds.get(type);
    if (kind === undefined) throw new DisplayableError(`unknown resource type ${type}`);
    return kind;
  };
  const storedGroups = new StoredGroups();
  const upgradeState = createStateUpgrader();
  const secrets = createSecretMasker(sessions, engine !== "embedded", unmasking);
  const validate = (schema: BlockSchema, config: Value, diagnostics: readonly Diagnostic[]) =>
    maskRequest(secrets, schema, [[config]]).response({ diagnostics }).diagnostics;
  /**
   * Registers the secrets of an apply, whose response may come from a step batch. Returns the request with masked
   * progress, and a function that must receive the response.
   */
  const prepareApply = (request: ApplyRequest) => {
    const { type, planned, prior, config, sensitivePaths, onProgress, instance } = request;
    // Write-only values appear only in the configuration.
    const inputs = [[isNull(planned) ? prior : planned, sensitivePaths], [config]] as const;
    const masks = maskRequest(secrets, getKind(type).schema, inputs);
    const copyReports: CopyReport[] = [];
    const finish = (response: ApplyResponse): ApplyResponse => {
      // The step may have changed a source directory that a later step only plans during the apply.
      context.localTrees.clear();
      const advised = withBecomeAdvice(
        context.configured.now,
        request,
        withTargetFailures(
          addCopyReports(context, copyReports, response),
          isNull(planned) ? prior : planned,
          isNull(planned),
        ),
      );
      const diagnostics = [
        ...advised.diagnostics.map(withoutFailureCause),
        ...recordFailure(context, request, advised),
      ];
      // A direct run does not report the marks of a hand-written resource, so it could not compare them.
      const isHandWritten = engine === "embedded" && request.instance?.circuit === undefined;
      const marked = isHandWritten
        ? advised
        : recordSensitiveSettings(getKind(type).schema, request, advised);
      const recorded = storedGroups.record(getKind(type), marked, request.instance?.host);
      return masks.response({ ...recorded, diagnostics }, [response.state]);
    };
    const prepared: ApplyRequest = {
      ...request,
      ...(onProgress && { onProgress: masks.progress(onProgress) }),
      ...(onStepOutput && instance && { openOutput: masks.output((lines) => onStepOutput(instance, lines)) }),
      onCopyReport: (report) => void copyReports.push(report),
    };
    return { prepared, finish };
  };
  const applyAlone = (request: ApplyRequest) =>
    applyWithRetries(
      {
        planResource: (one) => planOnCurrentHost(context, one),
        applyResource: (one) => applyOnCurrentHost(context, one),
      },
      stopping.signal,
      request,
    );
  const activity = new RequestTracker();
  const track = <T>(request: Promise<T>): Promise<T> =>
    context.walk.otherPlans?.track(activity.track(request)) ?? request;
  const apply = engine === "embedded" ? applyAlone : watchFailures(context, applyAlone, activity);
  const ephemeral = createEphemeralResourceProvider(secrets, stopping.signal);
  return withPostponedChanges({
    ephemeral,
    storedGroups,
    schema: kinds === registeredKinds ? providerSchema : createProviderSchema(kinds),
    problems,
    maskInMessages: secrets.registerStrings,
    privateFiles: {
      findHiddenText: (request) => findHiddenText(context, request),
      maskText: (text) => secrets.createOutputMask([], text)?.(text, false) ?? mask,
    },
    validateProviderConfig: (config) =>
      validate(providerBlock, config, [
        ...validateBlock(providerBlock, config, []),
        ...checkCopyLimits(config),
      ]),
    configure(config, onMissingSecret) {
      secrets.register(providerBlock, config);
      const circuitSecrets = getFields(config)?.get("circuit_secrets") ?? nullValue(config.type);
      for (const secret of children(circuitSecrets)) {
        if (typeof secret.data === "string") registerSecrets(collectStrings(secret));
        else registerDocumentValues(collectStrings(secret));
      }
      context.configured.now = { ...readProviderSettings(config, process.env), onMissingSecret };
      const run = describeRun(config);
      const isOnLateHost = run.plansEverything ? createLateHostCheck(config) : undefined;
      const waits = engine === "embedded" ? undefined : { stopping: stopping.signal, isOnLateHost };
      context.walk = new EngineWalk(run, waits);
      storedGroups.configure(config);
      context.localTrees.clear();
      context.ansibleScans.clear();
      return [
        ...checkProviderEnvironment(process.env),
        ...checkCopyLimits(config),
        ...context.configured.now.excludedHosts.diagnostics,
      ];
    },
    validateResourceConfig(type, config) {
      const kind = getKind(type);
      return validate(kind.schema, config, validateOnce(context.cache(kind).validations, kind, config));
    },
    validateDataConfig(type, config) {
      const source = dataSources.get(type);
      // The engine validates the data sources that it implements when it reads them.
      if (source === undefined) return [];
      return validate(source.schema, config, validateResource(source, config));
    },
    async readData(request) {
      if (request.readInEngine !== undefined) return request.readInEngine();
      const source = dataSources.get(request.type)!;
      const masks = maskRequest(secrets, source.schema, [[request.config, request.sensitivePaths]]);
      const response = await readData(context, source, request);
      return masks.response(response, [response.state, response.sensitivePaths]);
    },
    upgradeState: (type, version, json) => upgradeState(type, getKind(type).schema, version, json),
    async readResource(request) {
      const { type, current, sensitivePaths, login } = request;
      const masks = maskRequest(secrets, getKind(type).schema, [[current, sensitivePaths]]);
      const read = await refreshWithLateRemovals(context, request, track(refreshInstance(context, request)));
      storedGroups.compare(request.private, login ?? getSshBlock(current), request.host);
      const recorded = storedGroups.record(getKind(type), read, request.host);
      return masks.response(
        withTargetFailures(withFreezeWarning(context, recorded, current, login), current),
      );
    },
    async readFreeze(login, isFresh) {
      const session = findSession(context, login);
      if (session === undefined) return undefined;
      if (!isFresh || !context.machines.isIdentified(session)) await context.machines.refreshFreeze(session);
      const freeze = context.machines.freezes.get(session);
      if (freeze === undefined) return undefined;
      const mask = secrets.createTextMask([]);
      const { by = "", until, reason } = freeze;
      return { host: mask(session.login.host), by: mask(by), until, reason: mask(reason) };
    },
    findSession: ({ type, current, private: data, login }) =>
      findSession(context, login ?? getCurrentLogin(context, type, current, data) ?? getSshBlock(current)),
    async planResource(request) {
      const { type, config, prior, sensitivePaths } = request;
      const masks = maskRequest(secrets, getKind(type).schema, [[config, sensitivePaths], [prior]]);
      if (!isNull(config)) recordConfigured(context, prior);
      // With `-refresh=false`, no read has compared the groups.
      storedGroups.compare(request.priorPrivate, getSshBlock(prior));
      const planning = planOnCurrentHost(context, request);
      const response = await (isNull(config) ? planning : track(planning));
      const explained = withTargetFailures(withFreezeWarning(context, response, config), response.planned);
      return masks.response(explained, [response.planned]);
    },
    recordUnplanned(request, planned) {
      const kind = getKind(request.type);
      for (const object of [planned, request.config]) secrets.register(kind.schema, object, [], true);
      const data = decodePrivate(kind.schema, request.priorPrivate);
      withoutConnecting(context, () => {
        recordPeer(context, kind, { state: request.prior, private: request.priorPrivate, isApplied: false });
        recordPlannedInstance(context, kind, request, planned, data);
        recordSecretFiles(context, kind, { ...request, planned });
        recordHandler(context, kind, { ...request, planned });
      });
    },
    saveApplyMemory: () => saveApplyMemory(context),
    resumeApply: (...progress) => resumeApply(context, ...progress),
    recallHandler: (request) => recallHandler(context, request),
    isRepeatable: (type) => isRepeatable(getKind(type)),
    findExistingObject(request) {
      return findExistingObject(context, getKind(request.type), request);
    },
    listDeliveredFiles: (type, planned) => listDeliveredFiles(context, getKind(type), planned),
    applyResource: withLateRemovals(context, async (request) => {
      const { prepared, finish } = prepareApply(request);
      return finish(await apply(prepared));
    }),
    async restoreFiles(request, change) {
      const { finish } = prepareApply(request);
      const handler = recordHandler(context, getKind(request.type), request);
      const diagnostics = handler ? await restoreUnfinished(context, handler, change) : [];
      return finish({ state: request.prior, private: request.plannedPrivate, diagnostics }).diagnostics;
    },
    runFinalChecks: async () =>
      secrets.hide([...(await finishHolds(context)), ...(await runFinalChecks(context))], []),
    hasDeferredStart: (type, planned) => hasDeferredStart(context, getKind(type), planned),
    async prefetch(request, followsChanges) {
      const { prepared, finish } = prepareApply(request);
      return finish(await prefetchContent(context, prepared, followsChanges));
    },
    prefetchInBackground(groups) {
      // The script may be logged, so the secrets must be registered first.
      for (const request of groups.flat()) prepareApply(request);
      // Each step fetches what is missing, and reports its own errors.
      return prefetchInBackground(context, groups).catch(() => undefined);
    },
    wouldChangeHost(request) {
      // The queries may log the settings, so the secrets must be registered first.
      prepareApply(request);
      return wouldChangeHost(context, request);
    },
    stepBatches: {
      familyOf(type, planned) {
        const kind = getKind(type);
        if (kind.role !== "step") return undefined;
        const batch = kind.execution?.batch;
        if (batch === undefined) return undefined;
        const request = toConfigRequest(kind, plainObject(planned));
        const name = batch.group(request);
        return name === undefined ? undefined : { name, isExclusive: batch.isExclusive?.(request) };
      },
      apply(requests, { begin, ended }) {
        for (const request of requests) recordSuperseded(context, request);
        const applies = requests.map(prepareApply);
        return applyStepBatch(
          context,
          applies.map(({ prepared }) => prepared),
          {
            begin,
            ended: (i, response) => ended(i, response && applies[i]!.finish(response)),
          },
        );
      },
    },
    async importResource(type, id, login, configured) {
      const { schema } = getKind(type);
      const { ssh } = schema.blocks;
      const masks = maskRequest(secrets, ssh ?? schema, ssh && login ? [[login]] : []);
      return masks.response(await importResource(context, type, id, login, configured));
    },
    async listResources(request) {
      const { listResources } = await import("./import/list-resources.ts");
      return maskRequest(secrets, getKind(request.type).schema, []).response(
        await listResources(context, request),
      );
    },
    waitForOtherPlans: (prior) => context.walk.otherPlans?.waitUnlessCrowded(prior),
    async confirmApply() {
      await Promise.all([deleteSavedOrigins(context), finishHolds(context)]);
    },
    stop() {
      stopping.abort();
    },
    async close() {
      await Promise.all([sessions.close(), ephemeral.closeAll()]);
    },
  });
}
