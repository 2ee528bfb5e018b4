/**
 * @module Refreshes one instance from its host.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { warningDiagnostic, withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import { compareHostIds, getEndpoint, getRoute, getSshBlock, mayBeClone } from "../../host/login/index.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { getConfiguredKey } from "../../model/claim.ts";
import { selectParts, selectUnclaimed } from "../../model/created-keys.ts";
import { includesKey } from "../../model/key.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import { isLiveRead, type StepKind } from "../../resources/framework/kind.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { getDriftMode, withoutIgnoredDefaults } from "../../revision/drift-policy.ts";
import { hideDrift } from "../../revision/hold.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { credentialSettings } from "../../values/schema/credential-settings.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { type CachedRead, findCachedRead } from "../caching/cached-read.ts";
import { restoreCredentials, unrefreshedWarning } from "../credentials/restore-credentials.ts";
import { mayBeRolledBack } from "../guards/abandoned-change.ts";
import { listAwaitingRuns } from "../handlers/stored-final-runs.ts";
import { hostWarning, withPermissionAdvice } from "../hosts/host-diagnostics.ts";
import { concealInFacts, refreshRecords, withholdSecretEdits } from "../later-edits/conceal-edits.ts";
import { lacksAddress, outlivesMachine } from "../objects/kept-result.ts";
import { recordPeer } from "../objects/object-peers.ts";
import { withoutDigest } from "../objects/without-digest.ts";
import { withInheritedKeys } from "../ownership/hand-over.ts";
import { listOwnerClaims } from "../ownership/owner-claims.ts";
import { getHostRecord, recordGone } from "../ownership/step-scope.ts";
import { readChecked } from "../path-rule/check-paths.ts";
import type { ReadRequest, ReadResponse } from "../provider.ts";
import {
  findSession,
  getSession,
  type ProviderContext,
  toDiagnostic,
  UnknownSshSettingsFailure,
} from "../provider-context.ts";
import { findRestoredMarker } from "../restore/index.ts";
import { isAnotherMachine, type MachineId } from "../stored/machine-id.ts";
import {
  decodePlanned,
  encodePlanned,
  type PlannedPrivateData,
  updatePrivate,
} from "../stored/planned-private-data.ts";
import {
  createdObject,
  decodePrivate,
  encodePrivate,
  isReadablePrivate,
  lastApplied,
  type PrivateData,
  rememberApplied,
} from "../stored/private-data.ts";
import {
  encodeRefreshed,
  type RefreshedFields,
  withRefreshedFields,
} from "../stored/refreshed-private-data.ts";
import { withIntactFlags } from "../stored/write-only-settings.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { describeDrift, readDriftedContent } from "./describe-drift.ts";
import { hasKnownSource } from "./read-causes.ts";
import { belongsToInstance, exactNames, getExistence } from "./step-facts.ts";
import { hasUnsavedChange } from "./unsaved-changes.ts";

/**
 * Refreshes one resource instance from its host. Actions, such as a service restart, have no state on the host and are
 * returned unchanged (rule C10).
 * @param why `again` if the read verifies, just before the apply, that the host still matches the plan
 * @param config the instance's configuration, which supplies its credentials
 */
export function readResource(
  context: ProviderContext,
  given: ReadRequest,
  why: "refresh" | "again" = "refresh",
  config?: Value,
): Promise<ReadResponse> {
  const request =
    config === undefined || isNull(config) ? given : { ...given, driftMode: getDriftMode(config) };
  const kind = context.kinds.get(request.type)!;
  if (kind.role === "action") return Promise.resolve(unchangedResponse(request));
  const stored = getSshBlock(request.current);
  const isShared = outlivesMachine(context, kind.type, request.current);
  if (!isShared && compareHostIds(stored, request.login) === "different")
    return Promise.resolve(replacedMachineResponse(request, []));
  if (wasSkipped(getFields(request.current)) || getReadMode(request) === "disabled")
    return Promise.resolve(unchangedResponse(request));
  if (lacksAddress(kind.type, request.current) && findSession(context, request.login ?? stored) === undefined)
    return Promise.resolve(unchangedResponse(request));
  if (isShared) return readWithoutMachine(context, kind, request, why);
  return credentialSettings(kind.schema).length === 0
    ? readFromHost(context, kind, request, why)
    : readWithCredentials(context, kind, request, why, config);
}

/** Reads a step that is bound to no machine. Without a recorded identity, no plan or apply finds the machine replaced. */
async function readWithoutMachine(
  context: ProviderContext,
  kind: StepKind,
  request: ReadRequest,
  why: "refresh" | "again",
): Promise<ReadResponse> {
  const forget = (bytes: Uint8Array) => updatePrivate(kind.schema, bytes, { machine: {} });
  const response = await readFromHost(context, kind, { ...request, private: forget(request.private) }, why);
  return { ...response, private: forget(response.private) };
}

async function readWithCredentials(
  context: ProviderContext,
  kind: StepKind,
  request: ReadRequest,
  why: "refresh" | "again",
  config: Value | undefined,
): Promise<ReadResponse> {
  const instance = { prior: request.current, private: request.private, ...(config && { config }) };
  const restored = await restoreCredentials(context, kind, instance, "refresh");
  if (restored.isIncomplete)
    // The error in `cause` has already been reported, and it has better advice than the warning.
    return request.isFinal && restored.cause === undefined
      ? unreadResponse(request, unrefreshedWarning(kind, restored))
      : unchangedResponse(request);
  const response = await readFromHost(context, kind, { ...request, current: restored.object }, why);
  if (restored.object === request.current) return response;
  const isUnchanged = response.state === restored.object;
  return {
    ...response,
    state: isUnchanged ? request.current : withoutWriteOnly(kind.schema, response.state),
  };
}

/**
 * Reads an object and compares it with the state. The comparison is a separate function, because an async function
 * reserves memory for all of its variables while it waits, and thousands of reads wait at the same time.
 */
async function readFromHost(
  context: ProviderContext,
  kind: StepKind,
  request: ReadRequest,
  why: "refresh" | "again",
): Promise<ReadResponse> {
  try {
    const read = startRead(context, kind, request, why);
    const [found, identity] = await read.pending;
    const response = compareWithState(read, found, identity.machine);
    return finishRead(
      read,
      withHold(read, response instanceof Promise ? await response : response),
      identity.warning,
    );
  } catch (error) {
    return unreadResponse(request, readFailureDiagnostic(error));
  }
}

function startRead(context: ProviderContext, kind: StepKind, request: ReadRequest, why: "refresh" | "again") {
  const data = decodePrivate(kind.schema, request.private);
  // Look the object up by its last applied settings, because the stored settings may include drift from an earlier
  // refresh.
  const applied = lastApplied(request.current, data);
  const session = getSession(context, request.login ?? getSshBlock(request.current));
  if (why === "refresh") {
    context.writes.startOver(getRoute(session));
    const record = getHostRecord({ context, session, kind });
    record.wasRefreshed = true;
    if (context.engine !== "embedded") record.refreshed.push({ kind, planned: applied });
  }
  const cached = findCachedRead(context.cache(kind).reads, kind, applied);
  const pending = Promise.all([
    readChecked(context, session, kind, cached.object, "refresh"),
    context.machines.identify(session, context.engine === "embedded" && request.login !== undefined),
  ]);
  return { context, kind, request, why, data, applied, session, cached, pending };
}

type StartedRead = ReturnType<typeof startRead>;

function compareWithState(
  { context, kind, request, data, applied, session, cached }: StartedRead,
  found: ReadResult<unknown>,
  machine: MachineId | undefined,
): ReadResponse | Promise<ReadResponse> {
  const stored = getSshBlock(request.current);
  const loginFiles = context.configured.now.loginFiles.findEntry(request.login ?? stored, data.loginFiles);
  if (isAnotherMachine(data.machine, machine, mayBeClone(stored, request.login, data.readAt)))
    return replacedMachineResponse(request, [machineChangedWarning(session)]);
  const host = { machine, loginFiles, readAt: getReadEndpoint(request) };
  return (
    buildUnchangedResponse(request, kind, cached, host, found) ??
    buildConfirmedResponse(
      context,
      request,
      kind,
      { applied, data: withRefreshedFields(data, host), session },
      found,
    )
  );
}

function finishRead(
  { context, kind, request, why, data, session }: StartedRead,
  compared: ReadResponse,
  warning: Diagnostic | undefined,
): ReadResponse {
  // A step whose change was restored is applied even without drift, because its handler waits for that (rule C24).
  const isRestored = findRestoredMarker({ context, session, kind }, request.current) !== undefined;
  const isUnsettled = hasUnsavedChange(context, session, request.current, data) || isRestored;
  // A missing object stays in the state while a deleted handler awaits its step, because nothing else would run it (rule C22).
  const isMissing = isNull(compared.state) && !compared.rebuilt;
  const isAwaited = isMissing && listAwaitingRuns(context, session, request.current).length > 0;
  const read = isAwaited ? { ...compared, state: request.current, private: request.private } : compared;
  const bytes = withInheritedKeys({ context, session, kind }, request.current, read.private);
  const response = withPrivateData(kind, read, bytes, isUnsettled || isAwaited);
  if (why === "refresh")
    recordPeer(context, kind, { state: response.state, private: response.private, isApplied: false });
  if (isNull(response.state) && !response.rebuilt)
    recordGone({ context, session, kind }, request.current, data, "missing");
  const marked = isRestored ? { ...response, isRestored } : response;
  return withWarning(withWarning(marked, warning), invalidPrivateDataWarning(request));
}

/** Replaces the private data in the response for an existing object, and marks it if a change is unfinished. */
function withPrivateData(
  kind: StepKind,
  response: ReadResponse,
  bytes: Uint8Array,
  isUnsettled: boolean,
): ReadResponse {
  if (isNull(response.state)) return response;
  if (isUnsettled) return { ...response, private: updatePrivate(kind.schema, bytes, { unsettled: true }) };
  return bytes === response.private ? response : { ...response, private: bytes };
}

/** Returns the address and port that the refresh connects to, if they differ from the values in the state. */
function getReadEndpoint({ login, current }: ReadRequest): string | undefined {
  const stored = getSshBlock(current);
  if (login === stored) return undefined;
  const endpoint = getEndpoint(login);
  if (endpoint === undefined) return undefined;
  return endpoint === getEndpoint(stored) ? undefined : endpoint;
}

/**
 * Returns the response for an object that is exactly as it was applied. Returns undefined for any other object, and for
 * one that has drifted before or has write-only values or later edits.
 */
function buildUnchangedResponse(
  request: ReadRequest,
  kind: StepKind,
  cached: CachedRead,
  host: RefreshedFields,
  found: ReadResult<unknown>,
): ReadResponse | undefined {
  const data = decodePrivate(kind.schema, request.private);
  const { applied, secrets, editedFiles } = data;
  if (isLiveRead(kind) || applied.size > 0 || secrets.size > 0 || editedFiles !== undefined) return undefined;
  const exact = cached.match(withholdSecretEdits(kind, cached.object, found), createdObject(data));
  if (exact === undefined) return undefined;
  const bytes = encodeRefreshed(kind.schema, request.private, host, exact);
  const response = { state: request.current, private: bytes, diagnostics: [] };
  return found.realNames === undefined ? response : { ...response, realNames: found.realNames };
}

/**
 * Converts a refresh error into a diagnostic. An unreachable host or connection settings that are not known yet only
 * cause a warning, so that the plan can continue.
 */
function readFailureDiagnostic(error: unknown): Diagnostic {
  if (error instanceof HostError && error.hostDown) return hostWarning(error);
  if (!(error instanceof UnknownSshSettingsFailure)) return toDiagnostic(error);
  const { detail } = error.diagnostic;
  return warningDiagnostic(
    "host-not-yet-known",
    "Host is not known yet",
    `${detail} The host was not read, so Conn3x uses the stored state until the connection settings are known.`,
  );
}

/**
 * Returns the response for a host whose machine has been replaced. The object counts as missing, even if the new
 * machine has a similar one.
 */
const replacedMachineResponse = (
  { current }: ReadRequest,
  diagnostics: readonly Diagnostic[],
): ReadResponse => ({
  state: nullValue(current.type),
  private: new Uint8Array(),
  rebuilt: true,
  diagnostics,
});

/** Creates the warning for a host that is a different machine than at the last apply. */
export const machineChangedWarning = ({ login }: ReadOnlySession): Diagnostic =>
  warningDiagnostic(
    "machine-changed",
    "Host has been replaced or reinstalled",
    `The /etc/machine-id of ${login.host} has changed since the last apply, so Conn3x treats it as a new machine. All objects will be created again, and commands and reboots will run again.`,
  );

const getReadMode = ({ driftMode, current }: ReadRequest) => driftMode ?? getDriftMode(current);

/** Keeps the drift of a held step out of its stored object where an engine would otherwise have to revert it (rule D1). */
function withHold({ kind, request, data, applied }: StartedRead, response: ReadResponse): ReadResponse {
  if (getReadMode(request) !== "warn" || response.rebuilt || request.isEnding || isLiveRead(kind))
    return response;
  if (!isNull(response.state)) {
    const { state, hidden } = hideDrift(kind.schema, applied, response.state);
    if (hidden.size === 0) return response;
    return {
      ...response,
      state,
      private: updatePrivate(kind.schema, response.private, { hiddenDrift: hidden }),
    };
  }
  const hasNeverExisted = data.imported || decodePlanned(request.private).creating !== undefined;
  if (hasNeverExisted) return response;
  const missing = updatePrivate(kind.schema, request.private, { hiddenDrift: "missing" });
  return { ...response, state: request.current, private: missing };
}

/**
 * Returns a warning if the private data cannot be decoded, as in an edited or damaged state. No other output would
 * reveal the problem.
 */
const invalidPrivateDataWarning = ({ private: kept }: ReadRequest): Diagnostic | undefined =>
  isReadablePrivate(kept)
    ? undefined
    : warningDiagnostic(
        "private-state-unreadable",
        "Invalid private data in the state",
        'The "private" field of this resource is not in the format that Conn3x writes, so the state was probably edited or damaged. Conn3x ignores the field. It can no longer determine which settings have drifted since the last apply, or whether it created the object. The object will therefore be kept on the host when its step is removed.',
      );

const unconfirmedChangeWarning = warningDiagnostic(
  "unconfirmed-change",
  "Host has an unconfirmed change",
  "Another run has changed a protected file, sshd or the firewall, and the host will roll that change back unless it is confirmed. While the change is pending, Conn3x uses the stored state instead of reading the affected objects. To check them for drift, run plan again in a minute.",
);

const withWarning = (response: ReadResponse, warning: Diagnostic | undefined): ReadResponse =>
  warning === undefined ? response : { ...response, diagnostics: [warning, ...response.diagnostics] };

/** Returns a response that leaves the stored object and its private data unchanged. */
const unchangedResponse = (request: ReadRequest): ReadResponse => ({
  state: request.current,
  private: request.private,
  diagnostics: [],
});

const unreadResponse = (request: ReadRequest, why: Diagnostic): ReadResponse => ({
  ...unchangedResponse(request),
  diagnostics: [why],
  unread: true,
});

/**
 * Checks whether an interrupted change has left something behind, although the stored object is missing. Examples are a
 * file system that is mounted but has no fstab entry, and an SSH key that has replaced the stored one.
 */
function isPartlyCreated(
  kind: StepKind,
  applied: Value,
  { created, unsettled }: PrivateData,
  { creating }: PlannedPrivateData,
  found: ReadResult<unknown>,
): boolean {
  const wasInterrupted = creating !== undefined || unsettled === true;
  if (found.state !== "present" || !wasInterrupted) return false;
  const claims = listOwnerClaims(kind, applied, found);
  if (creating === undefined) return selectParts(claims, selectUnclaimed(claims, created)).length > 0;
  return claims.some((claim) => claim.exists && includesKey(created, getConfiguredKey(claim)));
}

/**
 * Builds the refresh response, unless the host has an unconfirmed change. The state must not record such a change,
 * because a rollback would restore a revoked key that nothing manages any more.
 */
async function buildConfirmedResponse(
  context: ProviderContext,
  request: ReadRequest,
  kind: StepKind,
  known: { readonly applied: Value; readonly data: PrivateData; readonly session: ReadOnlySession },
  found: ReadResult<unknown>,
): Promise<ReadResponse> {
  const observed = await buildConcealedResponse(context, request, kind, known, found);
  const isTransient =
    !valuesEqual(observed.state, request.current) &&
    (await mayBeRolledBack({ context, session: known.session, kind }, plainObject(known.applied)));
  return isTransient ? withWarning(unchangedResponse(request), unconfirmedChangeWarning) : observed;
}

/** Builds the refresh response without reporting the later edits of delivered files as drift. */
async function buildConcealedResponse(
  context: ProviderContext,
  request: ReadRequest,
  kind: StepKind,
  known: { readonly applied: Value; readonly data: PrivateData; readonly session: ReadOnlySession },
  found: ReadResult<unknown>,
): Promise<ReadResponse> {
  const { applied, data, session } = known;
  const object = plainObject(applied);
  const records =
    data.editedFiles && (await refreshRecords(context, { session, kind, object }, found, data.editedFiles));
  const edits = object.later_edits ?? null;
  const concealed = concealInFacts(kind, object, found, { before: edits, after: edits, records });
  return buildReadResponse(
    context,
    request,
    kind,
    { ...known, data: { ...data, editedFiles: records } },
    withholdSecretEdits(kind, object, concealed),
  );
}

/**
 * Builds the refresh response from the data read from the host. An object is only reported as deleted if it is
 * definitely absent. If it cannot be read, its state is left unchanged.
 */
async function buildReadResponse(
  context: ProviderContext,
  request: ReadRequest,
  kind: StepKind,
  {
    applied,
    data,
    session,
  }: { readonly applied: Value; readonly data: PrivateData; readonly session: ReadOnlySession },
  found: ReadResult<unknown>,
): Promise<ReadResponse> {
  const object = plainObject(applied);
  // The plan reports a failed read, unless the step is now skipped or an earlier change may repair it.
  if (found.state === "unreadable" && isLiveRead(kind) && !isCheckoutUntrusted())
    return {
      ...unchangedResponse(request),
      private: encodePrivate(kind.schema, { ...data, unsettled: true }),
    };
  if (found.state === "unreadable") {
    const warning = warningDiagnostic(
      "host-read-failed",
      "Failed to read from the host",
      `${withoutDigest(formatId(kind, object))} ${found.why}. Its stored state was not updated.`,
    );
    const advised = withPermissionAdvice(session.login, withFailureCause(warning, found.cause));
    return unreadResponse(request, withoutFailureCause(advised));
  }
  if (found.state === "present" && found.isUnconfirmed)
    return withWarning(unchangedResponse(request), unconfirmedChangeWarning);
  // Plan-time private data is only present during a refresh if an earlier run was interrupted while creating the
  // object.
  const planned = decodePlanned(request.private);
  if (found.state === "absent" || !belongsToInstance(kind, found.facts, object, createdObject(data))) {
    const needsCleanup =
      request.isEnding && found.state === "present" && getExistence(kind, found.facts, object) === "remains";
    if (needsCleanup || isPartlyCreated(kind, applied, data, planned, found))
      return unchangedResponse(request);
    return { state: nullValue(request.current.type), private: new Uint8Array(), diagnostics: [] };
  }
  // If the host's value is equivalent to the last applied one, keep the applied form. The state then returns to its
  // original value once drift is undone.
  const seen = await withIntactFlags(
    context.hashes,
    kind,
    observeObject(kind, object, found.facts),
    found.facts,
    data,
  );
  if (isLiveRead(kind)) {
    const { unsettled: _, ...settled } = data;
    const current = withPlain(kind.schema, applied, { ...seen, outdated: false });
    const hasSource = context.engine !== "embedded" && hasKnownSource(context, kind, current);
    return {
      state: current,
      private: encodePrivate(kind.schema, { ...settled, hasSource }),
      diagnostics: [],
    };
  }
  const state = withoutIgnoredDefaults(kind.schema, applied, withPlain(kind.schema, applied, seen));
  const reportsDrift = request.isFinal && !valuesEqual(state, applied);
  return {
    state,
    ...describeDrift(kind, object, seen, found.facts),
    ...(reportsDrift && (await readDriftedContent({ context, session, kind }, applied))),
    ...(found.realNames === undefined ? {} : { realNames: found.realNames }),
    private: encodePlanned(
      kind.schema,
      { ...rememberApplied(kind.schema, applied, state, data), exact: exactNames(kind, found.facts, seen) },
      planned,
    ),
    diagnostics: kind.read.warnings?.(toReadRequest(kind, object, found.facts)) ?? [],
  };
}
