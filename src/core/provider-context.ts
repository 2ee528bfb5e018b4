/** @module Defines the state that all calls to one provider share, and the errors that those calls throw. */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../diagnostics/internal-error.ts";
import type { LoginSettingsProblem } from "../host/login/index.ts";
import { getRoute, hasUnknownSecret } from "../host/login/index.ts";
import {
  createOfflineSessionPool,
  HostError,
  type ReadOnlySession,
  type SessionPool,
} from "../host/ssh/index.ts";
import type { FinalCheck } from "../resources/framework/execution-hooks.ts";
import type { Kind } from "../resources/framework/kind.ts";
import type { GuardedPaths } from "../resources/index.ts";
import type { DeclaredRoute, Route } from "../values/host-identifiers.ts";
import { once } from "../values/memoize.ts";
import { at } from "../values/path.ts";
import type { Value } from "../values/value.ts";
import type { CachedResults } from "./caching/cached-results.ts";
import type { HostWriteGate } from "./change/write-gate.ts";
import type { KeyedMutex } from "./concurrency.ts";
import type { RestartTracker } from "./handlers/restart-tracker.ts";
import type { EngineWalk } from "./host-lifecycle/engine-walk.ts";
import { hostError } from "./hosts/host-diagnostics.ts";
import { resolveConfiguredLogin } from "./hosts/resolve-ssh-settings.ts";
import type { HostHolds } from "./network/host-holds.ts";
import type { PlannedChanges } from "./plan/planned-changes.ts";
import type { ApprovedChangeLookup } from "./preflight/approved-change.ts";
import type { HostCheckResult } from "./preflight/host-check-result.ts";
import type { ProviderSettings } from "./provider-settings.ts";
import type { AnsibleScans } from "./read/ansible-inputs.ts";
import type { CanonicalNameCache } from "./read/canonical-names.ts";
import type { FactReader } from "./read/fact-reader.ts";
import type { MachineRegistry } from "./read/machine-registry.ts";
import type { LocalTreeScans } from "./read/scan-local-directory.ts";
import type { RestoreRecords } from "./restore/restore-records.ts";
import type { ObjectPeer } from "./stored/object-peer.ts";
import type { SecretHasher } from "./stored/secret-hash.ts";

/** A check for the end of the apply that is pending on one host. */
interface PendingFinalCheck {
  readonly check: FinalCheck;
  readonly session: ReadOnlySession;
  /** The name of the host in messages. */
  readonly host: string;
  readonly address: string | undefined;
}

/** The state that all calls to one provider share. */
export interface ProviderContext {
  readonly kinds: ReadonlyMap<string, Kind>;
  readonly sessions: SessionPool;
  readonly facts: FactReader;
  readonly names: CanonicalNameCache;
  readonly cache: CachedResults;
  /** The registry that identifies the machine behind each host address. */
  readonly machines: MachineRegistry;
  /** Serialises work that must not run at the same time on a host. */
  readonly locks: KeyedMutex;
  /** The changes that this run plans to make on each host. */
  readonly plannedChanges: PlannedChanges;
  /** See `src/core/objects/object-peers.ts`. */
  readonly peers: Map<string, ObjectPeer>;
  /** The locations of the guarded objects on each host. They are discarded whenever a step may have moved them. */
  readonly guardedPaths: Map<Route, Map<ReadOnlySession, Promise<GuardedPaths>>>;
  readonly writes: HostWriteGate;
  /** See `ProviderOptions.listApprovedChanges`. */
  readonly listApprovedChanges: ApprovedChangeLookup | undefined;
  /** The preflight checks that the apply has started (rule P5). */
  readonly hostChecks: Map<DeclaredRoute, Promise<HostCheckResult>>;
  readonly restarts: RestartTracker;
  /** The checks that steps have requested for the end of the apply, by host and script. */
  readonly finalChecks: Map<string, PendingFinalCheck>;
  readonly restores: RestoreRecords;
  /** The rollback timers of the changed network and firewall files, by host. */
  readonly fileHolds: Map<Route, HostHolds>;
  /** The hasher for write-only values, which are never stored in plain text. */
  readonly hashes: SecretHasher;
  /** The signal that is aborted when the run is interrupted. */
  readonly stopping: AbortSignal;
  /** The current provider configuration, which `configure` replaces. */
  readonly configured: { now: ProviderSettings };
  /**
   * The caller of the provider.
   * - `embedded` passes every instance to the provider before it applies a change, even in a targeted run.
   * - `attached` is an external engine that Conn3x runs. Like `embedded`, it keeps an object while another instance
   *   declares it, so every instance that declares an object created by Conn3x may delete it.
   * - `standalone` is plain OpenTofu or Terraform, which can do neither.
   */
  readonly engine: "embedded" | "attached" | "standalone";
  /** The current plan or apply, which `configure` replaces. */
  walk: EngineWalk;
  /** The source directories that have been scanned since the last step was applied. */
  readonly localTrees: LocalTreeScans;
  /** The Ansible projects of the current plan or apply. They outlast a step, because a playbook may write into its project. */
  readonly ansibleScans: AnsibleScans;
  /** The directories that hold prefetched content on the hosts, by host and object (rule X14). */
  readonly prefetches: Map<
    string,
    {
      readonly directory: string;
      readonly host: Route;
      readonly id: string;
      /** Keeps the directory when a step makes the run log in again. */
      readonly handover: Disposable;
      /** The keys of the entries that share the directory. */
      readonly users: Set<string>;
    }
  >;
}

/**
 * An expected error that aborts the operation on a single resource instance. Its diagnostic is shown to the user
 * unchanged.
 */
export class InstanceFailure extends Error {
  readonly diagnostic: Diagnostic;

  constructor(diagnostic: Diagnostic) {
    super(diagnostic.summary);
    this.diagnostic = diagnostic;
  }
}

/**
 * Returns the SSH session for a resource, using its `ssh` block merged with the provider's defaults.
 * @throws InstanceFailure if the connection settings are incomplete or unknown
 */
export function getSession(context: ProviderContext, block: Value | undefined): ReadOnlySession {
  const { sessions } = context.configured.now;
  const known = block && sessions.get(block);
  if (known !== undefined) return known;
  const session = resolveSession(context, block);
  if (block !== undefined) sessions.set(block, session);
  return session;
}

/** Returns the session for an `ssh` block, or undefined if its settings are unknown or invalid. */
export function findSession(context: ProviderContext, block: Value | undefined): ReadOnlySession | undefined {
  try {
    return getSession(context, block);
  } catch (error) {
    if (error instanceof InstanceFailure) return undefined;
    throw error;
  }
}

/** Returns the route of the session for an `ssh` block, or undefined if its settings are unknown or invalid. */
export function findRoute(context: ProviderContext, block: Value | undefined): Route | undefined {
  const session = findSession(context, block);
  return session && getRoute(session);
}

const getExcludedSessions = once(() => createOfflineSessionPool("exclude_hosts lists this host"));

function resolveSession(
  { configured, sessions }: ProviderContext,
  block: Value | undefined,
): ReadOnlySession {
  const login = resolveConfiguredLogin(configured.now, block);
  if (!("problem" in login)) {
    const pool = configured.now.excludedHosts.hasLogin(block) ? getExcludedSessions() : sessions;
    return pool.session(login);
  }
  const { circuitLogins, onMissingSecret } = configured.now;
  if (onMissingSecret !== undefined && hasUnknownSecret(circuitLogins, block))
    throw new InstanceFailure(onMissingSecret());
  throw missingLoginFailure(login);
}

/**
 * Runs synchronous code that uses sessions only to identify hosts, which also works if login secrets are missing. The
 * code must not connect, because its sessions may lack their secrets.
 */
export function withoutConnecting<T>({ configured }: ProviderContext, identify: () => T): T {
  const { now } = configured;
  if (now.onMissingSecret !== undefined)
    configured.now = { ...now, circuitLogins: undefined, sessions: new WeakMap() };
  try {
    return identify();
  } finally {
    configured.now = now;
  }
}

/**
 * Thrown if the SSH login settings are only known after apply. Planning catches this error and continues without
 * reading the host.
 */
export class UnknownSshSettingsFailure extends InstanceFailure {}

function missingLoginFailure({ problem, unknown }: LoginSettingsProblem): InstanceFailure {
  const diagnostic = errorDiagnostic("login-unavailable", "Missing connection settings", problem, {
    attribute: at("ssh", "address"),
  });
  return unknown ? new UnknownSshSettingsFailure(diagnostic) : new InstanceFailure(diagnostic);
}

/**
 * Converts a thrown value into a diagnostic. Anything other than an `InstanceFailure` or `HostError` is reported as an
 * internal error.
 */
export function toDiagnostic(error: unknown): Diagnostic {
  if (error instanceof InstanceFailure) return error.diagnostic;
  if (error instanceof HostError) return hostError(error);
  return internalErrorDiagnostic(error);
}
