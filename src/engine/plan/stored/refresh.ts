/**
 * @module Refreshes the instances in the state by reading them from their hosts. All reads start in the same event loop
 * tick, so that they can be batched into one request per host.
 */

import {
  type DriftDescriptionsByAttribute,
  decodePrivate,
  lastApplied,
  omitClaimedWarnings,
  outdatedStateError,
  type Provider,
  type ReadResponse,
  type RealNames,
} from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { SshEndpoint } from "../../../host/login/index.ts";
import { adaptOptimization } from "../../../platform/v8/flags.ts";
import { type DriftMode, getDriftMode } from "../../../revision/drift-policy.ts";
import { findDifferences } from "../../../revision/value-differences.ts";
import type { InstanceKey } from "../../../values/address.ts";
import { isSameData } from "../../../values/caching/same-data.ts";
import type { ValuePathWithMarks } from "../../../values/marks.ts";
import { memoize, memoizeByString } from "../../../values/memoize.ts";
import { formatPath } from "../../../values/path.ts";
import type { BlockSchema } from "../../../values/schema/schema.ts";
import { findSensitivePaths, withoutConcealedMarks } from "../../../values/schema/sensitive-paths.ts";
import type { StepIdentity } from "../../../values/step-name.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { valuesEqual } from "../../../values/value-equality.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type {
  LoadedConfiguration,
  LoadedResource,
  ResourceTypeInfo,
} from "../../evaluate/load-configuration.ts";
import { withoutSecrets } from "../../evaluate/redact-diagnostics.ts";
import { getInstanceSubject, type InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { type EventSink, now } from "../../event.ts";
import { getEventId } from "../../event-object-id.ts";
import { readSensitivePaths } from "../../state/sensitive-paths.ts";
import type { StateInstance, StateResource } from "../../state/state.ts";
import { loadDivisions, withoutStoredDivisions } from "../../state/stored-divisions.ts";
import { encodeInstance } from "../../state/stored-object.ts";
import { blameHost } from "../failed-hosts.ts";
import { createHostLimiter, type HostConcurrencyLimiter } from "../host-limiter.ts";
import { instanceLocation } from "../instance-diagnostics.ts";
import { createValueInterner, internLogin, loginKey, type ValueInterner } from "../objects/value-interner.ts";
import type { SshSettingsLookup } from "../ssh-settings-lookup.ts";
import { previousEndpoint } from "./host-address-changes.ts";
import type { ImportTargetsByAddress } from "./imports.ts";
import { findForgottenInstances } from "./retained-instances.ts";

/** A stored instance together with the result of reading it from its host. */
export interface RefreshedInstance {
  readonly subject: InstanceIdentity;
  /** The address of the instance's resource. */
  readonly resource: string;
  readonly key: InstanceKey;
  readonly type: ResourceTypeInfo;
  readonly stored: StateInstance;
  /**
   * The object from the state, upgraded to the current schema. Its sensitive paths are tracked separately in `marks`.
   */
  readonly before: Value;
  /** The object after the refresh, or null if it no longer exists on the host. */
  readonly object: Value;
  readonly private: Uint8Array;
  /** The currently configured `ssh` block for the host, or undefined if it cannot be evaluated before planning. */
  readonly login: Value | undefined;
  /** The drift mode of the refresh, if it is not the stored one. */
  readonly driftMode?: DriftMode;
  /** The sensitive paths of the stored object. */
  readonly marks: readonly ValuePathWithMarks[];
  /** The endpoint at which the object was created, if the host's configured address has changed since then. */
  readonly movedFrom: SshEndpoint | undefined;
  /**
   * True if the object was not read from its host, because the refresh was skipped or the host did not respond. Always
   * false for handlers, which have nothing to read.
   */
  readonly unread: boolean;
  /** True if a read was attempted but failed, for example because the host was unreachable. */
  readonly unreached?: true;
  /** The import ID, if this run imports the instance. */
  readonly importing?: string | undefined;
  /**
   * The object's canonical names on the host, if they differ from the stored name. For example, `/var/run/x` resolves
   * to `/run/x`.
   */
  readonly realNames?: RealNames;
  /** Detailed descriptions of the drift that the refresh found, keyed by attribute. */
  readonly differences?: DriftDescriptionsByAttribute;
  readonly contents?: ReadResponse["contents"];
  /**
   * True if the object no longer exists because its host was rebuilt or replaced by another machine at the same
   * address.
   */
  readonly rebuilt?: true;
  readonly isRestored?: true;
  /** Whether the instance must be written to the state even if the plan has no action for it. */
  readonly changed: boolean;
}

export type RefreshedInstances = ReadonlyMap<string, ReadonlyMap<InstanceKey, RefreshedInstance>>;

export interface RefreshOptions {
  readonly loaded: LoadedConfiguration;
  readonly provider: Provider;
  /** The stored resources to refresh, indexed by address. */
  readonly resources: ReadonlyMap<string, StateResource>;
  /**
   * Checks whether an instance should be refreshed from its host. If not, its values from the state are used (rule
   * C12).
   */
  readonly reads: (resource: string, subject: InstanceIdentity) => boolean;
  /** Checks whether the run selects an instance. The default is all of them. */
  readonly selects?: (resource: string, subject: InstanceIdentity) => boolean;
  readonly logins: SshSettingsLookup;
  /** The instances that this run imports, which are not in any saved state yet. */
  readonly imports?: ImportTargetsByAddress;
  /**
   * Whether all instances are being destroyed. If so, each object is read at the address where it was created, even if
   * the host's configured address has changed.
   */
  readonly ends?: boolean;
  /** See `ReadRequest.isFinal`. */
  readonly isFinal?: boolean;
  readonly events: EventSink;
  /**
   * Limits how many hosts are read at once. Concurrent refreshes should share one limiter, so that their queries to the
   * same host are batched.
   */
  readonly window?: HostConcurrencyLimiter;
  /**
   * Deduplicates identical `ssh` blocks to save memory. Pass the same interner to the refresh and to the planner, so
   * that they share one copy of each block.
   */
  readonly share?: ValueInterner;
}

/** Refreshes all stored instances and returns them indexed by resource address and instance key. */
export async function refresh(
  options: RefreshOptions,
  problems: DiagnosticCollector,
): Promise<RefreshedInstances> {
  const refreshed = new Map<string, Map<InstanceKey, RefreshedInstance>>();
  for (const instance of await refreshEach(options, ({ instances }) => instances.values(), problems)) {
    const resource = refreshed.getOrInsertComputed(instance.resource, () => new Map());
    resource.set(instance.key, instance);
  }
  return refreshed;
}

/** Refreshes the deposed objects that are still waiting to be deleted. */
export const refreshDeposed = (
  options: RefreshOptions,
  problems: DiagnosticCollector,
): Promise<readonly RefreshedInstance[]> =>
  refreshEach(options, ({ deposed }) => deposed?.values() ?? [], problems);

async function refreshEach(
  options: RefreshOptions,
  objectsOf: (resource: StateResource) => Iterable<StateInstance>,
  problems: DiagnosticCollector,
): Promise<readonly RefreshedInstance[]> {
  const { window = createHostLimiter(), share = createValueInterner() } = options;
  const instances: RefreshedInstance[] = [];
  for (const [address, resource] of options.resources) {
    const type = options.loaded.types.get(resource.type);
    if (type === undefined) {
      problems.report(unknownTypeError(address));
      continue;
    }
    adaptOptimization(resource.instances.size * options.resources.size);
    for (const stored of objectsOf(resource)) {
      const unread = loadStoredInstance(options, address, type, stored, share, problems);
      if (unread !== undefined) instances.push(unread);
    }
  }
  const forgotten = findForgottenInstances(
    options.loaded,
    instances,
    ({ subject, object, resource, key }) => ({
      subject,
      object,
      isConfigured: options.logins.forInstance(resource, key) !== undefined,
    }),
  );
  const blaming: Diagnostic[] = [];
  const reads = instances.map((unread) => {
    // A forgotten host is skipped on purpose, so the plan must not report it as unread.
    if (forgotten.has(unread)) return { ...unread, unread: false };
    return unread.importing !== undefined || options.reads(unread.resource, unread.subject)
      ? window.run(unread.subject.host, () => readInstance(options, unread, problems, blaming))
      : unread;
  });
  const refreshed = (await Promise.all(reads)).filter((instance) => instance !== undefined);
  problems.reportAll(
    omitClaimedWarnings(blaming, () =>
      instances.map(({ subject: { address }, type, object }) => ({ address, type: type.name, object })),
    ),
  );
  return refreshed;
}

/** Decodes a stored instance without reading its host. Returns undefined after reporting an invalid object. */
export function loadStoredInstance(
  { loaded, provider, logins, imports, selects = () => true, ends = false }: RefreshOptions,
  address: string,
  type: ResourceTypeInfo,
  stored: StateInstance,
  share: ValueInterner,
  problems: DiagnosticCollector,
): RefreshedInstance | undefined {
  const subject = getInstanceSubject(loaded.resources.get(address)?.resource, address, stored.key);
  const upgraded = provider.upgradeState(type.name, stored.schemaVersion, stored.attributes);
  for (const diagnostic of upgraded.diagnostics)
    problems.report(
      diagnostic === outdatedStateError ? diagnostic : { address: subject.address, ...diagnostic },
    );
  if (upgraded.value === undefined) return undefined;
  const object = internLogin(upgraded.value, subject.host, share);
  const login = logins.forInstance(address, stored.key) ?? logins.forRemovedInstance(subject, object);
  const configured = login && share(loginKey(subject.host), login);
  const from = previousEndpoint(object, configured);
  const usesOldAddress = ends && from !== undefined;
  const [mode, storedMode] = [logins.findDriftMode(address, stored.key), getDriftMode(object)];
  // The plan can still repair what a read has held, but it cannot hold an object that the read has dropped.
  const driftMode = mode !== "unknown" ? mode : storedMode === "enabled" ? "warn" : undefined;
  const marks = storedMarks(type.schema, findSensitivePaths(type, object), stored.sensitivePaths);
  return {
    ...(driftMode && driftMode !== storedMode && { driftMode }),
    subject,
    resource: address,
    key: stored.key,
    type,
    stored,
    before: object,
    object,
    private: withoutStoredDivisions(stored.private),
    marks: loadDivisions({ schema: type.schema, object, private: stored.private, marks }),
    login: usesOldAddress ? undefined : configured,
    movedFrom: usesOldAddress ? undefined : from,
    unread: subject.role !== "handler",
    importing: imports?.get(subject.address)?.id,
    changed:
      imports?.has(subject.address) === true ||
      stored.schemaVersion !== type.schema.version ||
      (hasStaleLifecycle(stored, loaded.resources.get(address)) && selects(address, subject)),
  };
}

/**
 * Checks whether the stored dependencies or lifecycle settings differ from the configuration. The stored values
 * must be kept current because they control a later destroy. An unselected instance is not written for this reason,
 * because its host may still have the removed steps that it depends on.
 */
const hasStaleLifecycle = (stored: StateInstance, configured: LoadedResource | undefined): boolean =>
  configured !== undefined &&
  (stored.createBeforeDestroy !== configured.createBeforeDestroy ||
    (stored.skipDestroy ?? false) !== configured.lifecycle.skipDestroy ||
    !isSameData(stored.dependencies, configured.dependencies));

const listPaths = memoize((marks: readonly ValuePathWithMarks[]) => marks.map(({ path }) => path));

const formatMarkedPaths = memoize((marks: readonly ValuePathWithMarks[]) =>
  marks.map(({ path }) => formatPath(path)),
);

const readStoredMarks = memoize((schema: BlockSchema) =>
  memoizeByString(100, (text) => withoutConcealedMarks(schema, readSensitivePaths(text))),
);

/** Merges the sensitive paths recorded in the state with those that the schema defines. */
function storedMarks(
  schema: BlockSchema,
  sensitive: readonly ValuePathWithMarks[],
  text: string,
): readonly ValuePathWithMarks[] {
  const stored = readStoredMarks(schema)(text);
  if (stored.length === 0) return sensitive;
  const reported = formatMarkedPaths(sensitive);
  if (formatMarkedPaths(stored).every((path) => reported.includes(path))) return sensitive;
  return [...stored.filter(({ path }) => !reported.includes(formatPath(path))), ...sensitive];
}

function readInstance(
  options: RefreshOptions,
  unread: RefreshedInstance,
  problems: DiagnosticCollector,
  blaming: Diagnostic[],
): Promise<RefreshedInstance | undefined> {
  const { provider, events, loaded, ends, isFinal } = options;
  const { subject, type, before, login } = unread;
  const id = getEventId(type, before, unread.marks);
  const isEnding =
    ends === true || unread.stored.deposed !== undefined || !loaded.resources.has(unread.resource);
  events({ kind: "refresh_start", subject, id, at: now() });
  const reading = provider.readResource({
    type: type.name,
    current: before,
    private: unread.private,
    host: subject.host,
    sensitivePaths: listPaths(unread.marks),
    ...(login && { login }),
    ...(unread.driftMode && { driftMode: unread.driftMode }),
    ...(isEnding && { isEnding }),
    ...(isFinal && { isFinal }),
    precedesPlan: !isEnding && !isFinal && unread.importing === undefined,
  });
  // A callback holds less memory than a suspended async function, and thousands of reads wait at the same time.
  return reading.then((response) => {
    // The object of a removed step is still at the old port if the new one leads to another machine.
    if (
      response.rebuilt &&
      unread.movedFrom !== undefined &&
      !options.logins.forInstance(unread.resource, unread.key)
    )
      return readInstance(options, { ...unread, login: undefined, movedFrom: undefined }, problems, blaming);
    events({ kind: "refresh_complete", subject, id: isNull(response.state) ? undefined : id, at: now() });
    return withReadResponse(unread, response, problems, blaming);
  });
}

/** @param blaming collects the warnings that have a key, because they depend on the other instances */
function withReadResponse(
  unread: RefreshedInstance,
  response: ReadResponse,
  problems: DiagnosticCollector,
  blaming: Diagnostic[],
): RefreshedInstance | undefined {
  const { subject, before } = unread;
  const reported = withoutSecrets(response.diagnostics, before, unread.marks);
  // Suppress the "host was rebuilt" warning if the user changed the host's address, because that change has its own
  // warning.
  if (response.rebuilt !== true || unread.movedFrom === undefined)
    for (const diagnostic of reported.map((one) => attributeToHost(one, subject))) {
      if (diagnostic.key === undefined) problems.report(diagnostic);
      else blaming.push(diagnostic);
    }
  blameHost(problems, subject, response.diagnostics);
  if (hasErrors(response.diagnostics))
    return unread.importing === undefined ? { ...unread, unreached: true } : undefined;
  if (unread.importing !== undefined && isNull(response.state)) {
    problems.report(importNotFoundError(subject, unread.importing));
    return undefined;
  }
  const same = valuesEqual(response.state, before);
  const samePrivate = sameBytes(response.private, unread.private);
  // The host's address changed, and the object does not exist at the new one. Keep the old entry in the state until the
  // object has been created there.
  if (isNull(response.state) && unread.movedFrom !== undefined) {
    return { ...unread, object: response.state, unread: false };
  }
  return {
    ...unread,
    // If nothing changed, reuse the object from the state. This saves memory when there are thousands of instances.
    object: same ? before : response.state,
    unread: response.unread === true,
    private: samePrivate || isNull(response.state) ? unread.private : response.private,
    changed: unread.changed || !same || !samePrivate,
    ...(response.rebuilt === true && { rebuilt: true }),
    ...(response.isRestored && { isRestored: true }),
    ...(response.unread === true && { unreached: true }),
    ...(response.differences && { differences: response.differences }),
    ...(response.contents && { contents: response.contents }),
    ...(response.realNames && { realNames: response.realNames }),
  };
}

/**
 * Attributes a diagnostic to the host instead of the instance, unless it concerns an attribute or a single unreadable
 * object. An unreachable host is then reported only once (rule C12).
 */
export function attributeToHost(diagnostic: Diagnostic, subject: StepIdentity): Diagnostic {
  const { host, ...instance } = instanceLocation(subject);
  if (diagnostic.attribute !== undefined || host === undefined) return { ...instance, ...diagnostic };
  return { ...(diagnostic.code === "host-read-failed" && instance), host, ...diagnostic };
}

const sameBytes = (a: Uint8Array, b: Uint8Array): boolean => a === b || Buffer.compare(a, b) === 0;

const importNotFoundError = ({ address }: InstanceIdentity, id: string): Diagnostic =>
  errorDiagnostic(
    "import-object-not-found",
    "Cannot import non-existent object",
    `No object with the ID ${id} exists. Check the ID, or apply without importing to create ${address}.`,
    {
      address,
    },
  );

const unknownTypeError = (address: string): Diagnostic => ({
  severity: "error",
  code: "unknown-resource-type-in-state",
  summary: "Unknown resource type in state",
  detail: `This version of Conn3x does not provide the resource type of ${address}. Use the version that created the resource.`,
  address,
});

/** Returns the stored object of an instance without the drift that earlier refreshes have saved. */
export const getLastAppliedObject = ({ before, stored, type }: RefreshedInstance): Value =>
  lastApplied(before, decodePrivate(type.schema, stored.private));

/** Checks whether a hold keeps an instance in the state although its object is missing (rule D1). */
export const isHeldMissing = ({ type, private: data }: RefreshedInstance): boolean =>
  decodePrivate(type.schema, data).hiddenDrift === "missing";

/** Checks whether any refreshed object differs from its stored version. */
export function hasStateChanged(refreshed: RefreshedInstances): boolean {
  for (const instances of refreshed.values()) {
    for (const { before, object } of instances.values())
      if (before !== object && findDifferences(before, object).length > 0) return true;
  }
  return false;
}

/**
 * Converts the result of a refresh to the format in which an instance is saved in the state. The object must still
 * exist on the host.
 */
export const refreshedToStateInstance = (
  { resource, type, object, stored, marks, private: secret }: RefreshedInstance,
  { resources }: LoadedConfiguration,
): StateInstance =>
  encodeInstance({
    ...stored,
    type: type.objectType,
    schema: type.schema,
    object,
    marks,
    private: secret,
    dependencies: resources.get(resource)?.dependencies ?? stored.dependencies,
    createBeforeDestroy: resources.get(resource)?.createBeforeDestroy ?? stored.createBeforeDestroy,
    skipDestroy: resources.get(resource)?.lifecycle.skipDestroy ?? stored.skipDestroy,
  });
