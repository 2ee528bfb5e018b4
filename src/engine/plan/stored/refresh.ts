/**
 * @module Reads stored instances from their hosts: all in the same tick, so that each host
 * is asked once.
 */

import { isDeepStrictEqual } from "node:util";
import type { Differences, Provider, RealNames } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { Endpoint } from "../../../host/login/index.ts";
import { differences } from "../../../revision/compare.ts";
import type { InstanceKey } from "../../../values/address.ts";
import { valuesEqual } from "../../../values/equal.ts";
import type { MarkedPath } from "../../../values/marks.ts";
import { memoize } from "../../../values/memoize.ts";
import { formatPath } from "../../../values/path.ts";
import { sensitiveIn } from "../../../values/schema/sensitive-parts.ts";
import { isNull, type Value } from "../../../values/value.ts";
import type { Loaded, LoadedResource, LoadedType } from "../../evaluate/load.ts";
import type { Problems } from "../../evaluate/problems.ts";
import { type Subject, subjectOf } from "../../evaluate/resources/subject.ts";
import { withoutSecrets } from "../../evaluate/without-secrets.ts";
import { type EventSink, now } from "../../event.ts";
import { eventId } from "../../event-id.ts";
import { readSensitivePaths } from "../../state/sensitive-paths.ts";
import type { StateInstance, StateResource } from "../../state/state.ts";
import { storedInstance } from "../../state/stored-object.ts";
import { type HostWindow, hostWindow } from "../host-window.ts";
import { concerned } from "../instance-reporter.ts";
import type { Logins } from "../logins.ts";
import { loginKey, type Share, sharedValues, withSharedLogin } from "../objects/shared-values.ts";
import type { Imports } from "./imports.ts";
import { movedFrom } from "./moved-host.ts";

/** One stored instance after a read. */
export interface Refreshed {
  readonly subject: Subject;
  /** Address of its resource. */
  readonly resource: string;
  readonly key: InstanceKey;
  readonly type: LoadedType;
  readonly stored: StateInstance;
  /** The object in the state, in today's schema. Without marks, as all objects here. */
  readonly before: Value;
  /** The object as the read left it; null when it is gone from its host. */
  readonly object: Value;
  readonly private: Uint8Array;
  /** The `ssh` block that its host is configured with, where it can be known before anything is planned. */
  readonly login: Value | undefined;
  /** Where the stored object is sensitive. */
  readonly marks: readonly MarkedPath[];
  /** Where it was made, when its host is configured to be somewhere else now. */
  readonly movedFrom: Endpoint | undefined;
  /** Whether the host was asked and did not say: what is stored stands for it. Not where there is nothing to ask. */
  readonly unread: boolean;
  /** Whether it was to be read and could not be. */
  readonly unreached?: true;
  /** The id that it is imported by, where this run does so. */
  readonly importing?: string | undefined;
  /** What its host calls the object, where that is another name than the stored one. */
  readonly realNames?: RealNames;
  /** The drift that the read described in the host's terms. */
  readonly differences?: Differences;
  /** For an object that is gone: whether another machine is at its host's address now. */
  readonly rebuilt?: true;
  /** Whether the state is to be written again even when nothing else happens to the instance. */
  readonly changed: boolean;
}

export type RefreshedInstances = ReadonlyMap<string, ReadonlyMap<InstanceKey, Refreshed>>;

export interface RefreshOptions {
  readonly loaded: Loaded;
  readonly provider: Provider;
  /** By address: what is stored. */
  readonly resources: ReadonlyMap<string, StateResource>;
  /** What is read: of the rest the stored objects stand for the hosts' (C12). */
  readonly reads: (resource: string, subject: Subject) => boolean;
  readonly logins: Logins;
  /** What this run imports: it is in no state yet. */
  readonly imports?: Imports;
  /** Whether all of it is to end: it is looked for where it was made then, wherever its host is configured to be. */
  readonly ends?: boolean;
  readonly events: EventSink;
  /** Shared by reads whose questions are to travel together. */
  readonly window?: HostWindow;
  /** Shared with the plan, whose logins are then the very same. */
  readonly share?: Share;
}

/** Reads everything that is stored. By address of the resource, then by key. */
export async function refresh(options: RefreshOptions, problems: Problems): Promise<RefreshedInstances> {
  const refreshed = new Map<string, Map<InstanceKey, Refreshed>>();
  for (const instance of await refreshEach(options, ({ instances }) => instances.values(), problems)) {
    const resource = refreshed.get(instance.resource) ?? new Map<InstanceKey, Refreshed>();
    refreshed.set(instance.resource, resource.set(instance.key, instance));
  }
  return refreshed;
}

/** Reads the old objects that are still to be deleted. */
export const refreshDeposed = (options: RefreshOptions, problems: Problems): Promise<readonly Refreshed[]> =>
  refreshEach(options, ({ deposed }) => deposed?.values() ?? [], problems);

async function refreshEach(
  options: RefreshOptions,
  objectsOf: (resource: StateResource) => Iterable<StateInstance>,
  problems: Problems,
): Promise<readonly Refreshed[]> {
  const { window = hostWindow(), share = sharedValues() } = options;
  const reads: Promise<Refreshed | undefined>[] = [];
  for (const [address, resource] of options.resources) {
    const type = options.loaded.types.get(resource.type);
    if (type === undefined) {
      problems.report(unknownType(address));
      continue;
    }
    for (const stored of objectsOf(resource)) {
      const unread = unreadInstance(options, address, type, stored, share, problems);
      if (unread === undefined) continue;
      reads.push(
        unread.importing !== undefined || options.reads(address, unread.subject)
          ? window.run(unread.subject.host, () => readInstance(options, unread, problems))
          : Promise.resolve(unread),
      );
    }
  }
  return (await Promise.all(reads)).filter((instance) => instance !== undefined);
}

function unreadInstance(
  { loaded, provider, logins, imports, ends = false }: RefreshOptions,
  address: string,
  type: LoadedType,
  stored: StateInstance,
  share: Share,
  problems: Problems,
): Refreshed | undefined {
  const subject = subjectOf(loaded.resources.get(address)?.resource, address, stored.key);
  const upgraded = provider.upgradeState(type.name, stored.schemaVersion, stored.attributes);
  problems.reportAll(upgraded.diagnostics.map((diagnostic) => ({ address: subject.address, ...diagnostic })));
  if (upgraded.value === undefined) return undefined;
  const object = withSharedLogin(upgraded.value, subject.host, share);
  const login = logins.of(address, stored.key) ?? logins.besides(subject, object);
  const configured = login && share(loginKey(subject.host), login);
  const from = movedFrom(object, configured);
  const leaves = ends && from !== undefined;
  return {
    subject,
    resource: address,
    key: stored.key,
    type,
    stored,
    before: object,
    object,
    private: stored.private,
    marks: storedMarks(sensitiveIn(type, object), stored.sensitivePaths),
    login: leaves ? undefined : configured,
    movedFrom: leaves ? undefined : from,
    unread: subject.role !== "handler",
    importing: imports?.get(subject.address)?.id,
    changed:
      imports?.has(subject.address) === true ||
      stored.schemaVersion !== type.schema.version ||
      isStoredOtherwise(stored, loaded.resources.get(address)),
  };
}

/** Whether the order that the configuration gives the resource is another than the stored one, which destroys go by. */
const isStoredOtherwise = (stored: StateInstance, configured: LoadedResource | undefined): boolean =>
  configured !== undefined &&
  (stored.createBeforeDestroy !== configured.createBeforeDestroy ||
    !isDeepStrictEqual(stored.dependencies, configured.dependencies));

const pathsOf = memoize((marks: readonly MarkedPath[]) => marks.map(({ path }) => formatPath(path)));

/** What is stored as sensitive, and what the schema says is so. */
function storedMarks(sensitive: readonly MarkedPath[], text: string): readonly MarkedPath[] {
  const stored = readSensitivePaths(text);
  if (stored.length === 0) return sensitive;
  const reported = pathsOf(sensitive);
  if (pathsOf(stored).every((path) => reported.includes(path))) return sensitive;
  return [...stored.filter(({ path }) => !reported.includes(formatPath(path))), ...sensitive];
}

async function readInstance(
  { provider, events }: RefreshOptions,
  unread: Refreshed,
  problems: Problems,
): Promise<Refreshed | undefined> {
  const { subject, type, before, login } = unread;
  const id = eventId(type, before, unread.marks);
  events({ kind: "refresh_start", subject, id, at: now() });
  const response = await provider.readResource({
    type: type.name,
    current: before,
    private: unread.private,
    ...(login === undefined ? {} : { login }),
    sensitivePaths: unread.marks.map(({ path }) => path),
  });
  const reported = withoutSecrets(response.diagnostics, before, unread.marks);
  events({ kind: "refresh_complete", subject, id: isNull(response.state) ? undefined : id, at: now() });
  // That its host is configured to be elsewhere is reported by itself.
  if (response.rebuilt !== true || unread.movedFrom === undefined)
    problems.reportAll(reported.map((diagnostic) => onHost(diagnostic, subject)));
  if (hasErrors(response.diagnostics)) return undefined;
  if (unread.importing !== undefined && isNull(response.state)) {
    problems.report(nothingThere(subject, unread.importing));
    return undefined;
  }
  const same = valuesEqual(response.state, before);
  const samePrivate = sameBytes(response.private, unread.private);
  // What is stored is somewhere else, and stays stored until it is made here.
  if (isNull(response.state) && unread.movedFrom !== undefined) {
    return { ...unread, object: response.state, unread: false };
  }
  return {
    ...unread,
    ...(response.rebuilt === true ? { rebuilt: true } : {}),
    // The same object where nothing differs: thousands of them are kept.
    object: same ? before : response.state,
    unread: response.unread === true,
    ...(response.unread === true ? { unreached: true } : {}),
    ...(response.differences && { differences: response.differences }),
    ...(response.realNames === undefined ? {} : { realNames: response.realNames }),
    private: samePrivate || isNull(response.state) ? unread.private : response.private,
    changed: unread.changed || !same || !samePrivate,
  };
}

/** About a host rather than one of its instances: a host that does not answer is reported once (C12). */
function onHost(diagnostic: Diagnostic, subject: Subject): Diagnostic {
  const { host, ...instance } = concerned(subject);
  if (diagnostic.attribute !== undefined || host === undefined) return { ...instance, ...diagnostic };
  return { host, ...diagnostic };
}

const sameBytes = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0;

const nothingThere = ({ address }: Subject, id: string): Diagnostic =>
  errorDiagnostic(
    "import-object-not-found",
    "Cannot import non-existent object",
    `No object with the ID ${id} exists. Check the ID, or apply without importing to create ${address}.`,
    {
      address,
    },
  );

const unknownType = (address: string): Diagnostic => ({
  severity: "error",
  code: "unknown-resource-type-in-state",
  summary: "Unknown resource type in state",
  detail: `This version of Conn3x does not provide the resource type of ${address}. Use the version that created the resource.`,
  address,
});

/** Whether the hosts have something else than the state says. */
export function stateChanged(refreshed: RefreshedInstances): boolean {
  for (const instances of refreshed.values()) {
    for (const { before, object } of instances.values())
      if (before !== object && differences(before, object).length > 0) return true;
  }
  return false;
}

/**
 * Converts the result of a refresh into an instance of the state.
 *
 * @param refreshed the result for an object that exists
 */
export const storedRefreshed = (
  { resource, type, object, stored, marks, private: secret }: Refreshed,
  { resources }: Loaded,
): StateInstance =>
  storedInstance({
    ...stored,
    type: type.objectType,
    schemaVersion: type.schema.version,
    object,
    marks,
    private: secret,
    dependencies: resources.get(resource)?.dependencies ?? stored.dependencies,
    createBeforeDestroy: resources.get(resource)?.createBeforeDestroy ?? stored.createBeforeDestroy,
  });
