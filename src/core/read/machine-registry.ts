/**
 * @module Identifies the machine behind each host. It detects a machine that is configured under several addresses,
 * where every change and restart would run once for each address. It also detects a machine that has replaced an
 * earlier one.
 */

import { createHmac } from "node:crypto";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { listChangeRecords, parseChangeRecords } from "../../host/shell/change-records.ts";
import { type Freeze, parseFreeze, printFreeze } from "../../host/shell/freeze-file.ts";
import { stepHoldDirectory } from "../../host/shell/network-hold.ts";
import { parseRestoreMarkers, type RestoreMarker } from "../../host/shell/restore/restore-markers.ts";
import { raw, script, tidy } from "../../host/shell/script.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import type { MachineKey, Route } from "../../values/host-identifiers.ts";
import { memoize } from "../../values/memoize.ts";
import type { MachineId } from "../stored/machine-id.ts";

interface IdentifiedMachine {
  readonly machine?: MachineId | undefined;
  readonly warning?: Diagnostic | undefined;
}

/** The names of the change records on a host, by key (rule C19). */
type ChangeRecords = ReadonlyMap<string, readonly string[]>;

const noChangeRecords: ChangeRecords = new Map();

/** The identities of the machines that a run connects to, and the results of logging in to them. */
export interface MachineRegistry {
  /**
   * Identifies the machine behind an SSH session. The query runs once per session and is batched with other pending
   * queries.
   * @returns a warning, on the first call only, if the same machine is already registered under another address
   */
  register(session: ReadOnlySession): Promise<Diagnostic | undefined>;
  /**
   * Returns an ID that distinguishes the machine from others at the same address. A reinstalled machine has a new ID.
   * @returns undefined if the host cannot be read
   */
  getId(session: ReadOnlySession): Promise<MachineId | undefined>;
  /** Returns the result of an earlier {@link getId}, or undefined if it has failed. It starts no query. */
  findId(session: ReadOnlySession): Promise<MachineId | undefined>;
  /** Returns `Decision.machine` for a session whose machine has been queried. It starts no query. */
  findRunningId(session: ReadOnlySession): Promise<MachineKey | undefined>;
  /** Checks whether any machine has responded at two addresses. */
  hasAliases(): boolean;
  /** Returns the change records that the effective user had when the machine was last identified. */
  getChangeRecords(session: ReadOnlySession): ChangeRecords;
  /** Returns the markers of saved and restored changes, from the same query. */
  getRestoreMarkers(session: ReadOnlySession): readonly RestoreMarker[];
  /** Checks whether the same query has found the timer of changed network or firewall files. It starts no query. */
  hasNetworkHold(session: ReadOnlySession): Promise<boolean>;
  /** The freezes that the latest queries have found. The identity query includes them (rule P8). */
  readonly freezes: ReadonlyMap<ReadOnlySession, Freeze>;
  /** Reads a freeze again, together with other pending queries. If that fails, the earlier result is kept. */
  refreshFreeze(session: ReadOnlySession): Promise<void>;
  /** Discards the cached identity, because the machine may be replaced before the session is used again. */
  forget(session: ReadOnlySession): void;
  /**
   * Combines {@link register} and {@link getId} for a refresh, and checks that the host is reachable. That check is
   * needed for steps that read nothing else, such as a command without `unless` or `only_if`.
   * @param isConfigured false for an address from the state, which is not registered because the host may have left it
   * @throws HostError if the host is down
   */
  identify(session: ReadOnlySession, isConfigured: boolean): Promise<IdentifiedMachine>;
  /** Checks whether the machine has reported its identity in this session. */
  isIdentified(session: ReadOnlySession): boolean;
  /** Reads the machine ID, and returns the error if the host is down. Returns undefined if the host is reachable. */
  findConnectionFailure(session: ReadOnlySession): Promise<HostError | undefined>;
  /** Records that a session has failed during planning, so that its host is not retried for every instance. */
  recordFailure(session: ReadOnlySession): void;
  hasFailed(session: ReadOnlySession): boolean;
  /**
   * Verifies that privilege escalation works, unless it has already been attempted in the session.
   * @throws HostError if the login or the escalation fails
   */
  checkBecome(session: ReadOnlySession): Promise<void>;
  /** Records that another query attempts privilege escalation, and reports its failure. */
  skipBecomeCheck(session: ReadOnlySession): void;
  /** The hosts whose SSH host key this run has replaced. */
  readonly hostsWithNewKeys: Set<Route>;
}

/**
 * The script that prints a machine's identity. Clones of an image share its machine-id(5), and containers share the
 * kernel's boot ID, so the network namespace (namespaces(7)) is also needed.
 */
const identityScript = tidy(script`{ read -r m </etc/machine-id; read -r b </proc/sys/kernel/random/boot_id
k=; for n in ed25519 ecdsa rsa; do [ -n "$k" ] || read -r _ k _ <"/etc/ssh/ssh_host_$n""_key.pub"; done; } 2>/dev/null
n=$(readlink /proc/self/ns/net); echo "machine $m,$b,$n"; echo "host key $k"
[ ! -d ${stepHoldDirectory} ] || echo network hold
${printFreeze}
${listChangeRecords}`);

interface MachineIdentity {
  readonly machine: MachineId;
  /**
   * A hash that includes the boot ID and network namespace, which distinguish a machine from its clones. Undefined if the
   * host does not report them.
   */
  readonly running: string | undefined;
  readonly changeRecords: ChangeRecords;
  readonly restoreMarkers: readonly RestoreMarker[];
  readonly hasNetworkHold: boolean;
  readonly freeze: Freeze | undefined;
}

export function createMachineRegistry(): MachineRegistry {
  const registered = new Set<ReadOnlySession>();
  const failed = new Set<ReadOnlySession>();
  const escalated = new Set<ReadOnlySession>();
  const identities = new Map<ReadOnlySession, Promise<MachineIdentity>>();
  const latest = new Map<ReadOnlySession, MachineIdentity>();
  /** The first session that was registered for each machine identity. */
  const known = new Map<string, ReadOnlySession>();
  /** The latest address at which each machine has responded, including the addresses that are only in the state. */
  const addresses = new Map<string, Route>();
  let hasAliases = false;
  const freezes = new Map<ReadOnlySession, Freeze>();
  const setFreeze = (session: ReadOnlySession, freeze: Freeze | undefined): void => {
    if (freeze === undefined) freezes.delete(session);
    else freezes.set(session, freeze);
  };
  const getIdentity = (session: ReadOnlySession): Promise<MachineIdentity> => {
    const before = identities.get(session);
    if (before !== undefined) return before;
    const identity = queryIdentity(session);
    identities.set(session, identity);
    identity.then(
      (found) => {
        latest.set(session, found);
        failed.delete(session);
        setFreeze(session, found.freeze);
        if (found.running === undefined) return;
        const address = getRoute(session);
        const previous = addresses.get(found.running);
        if (previous !== undefined && previous !== address) hasAliases = true;
        addresses.set(found.running, address);
      },
      // Do not cache a failure, so that the next call queries the host again.
      () => identities.delete(session),
    );
    return identity;
  };
  const tryGetIdentity = (session: ReadOnlySession) => getIdentity(session).catch(() => undefined);
  const findIdentity = (session: ReadOnlySession) => identities.get(session)?.catch(() => undefined);
  const findConnectionFailure = (session: ReadOnlySession) =>
    getIdentity(session).then(
      () => undefined,
      (error: unknown) => (error instanceof HostError && error.hostDown ? error : undefined),
    );
  const register: MachineRegistry["register"] = async (session) => {
    if (registered.has(session) || session.login.transport === "local") return undefined;
    registered.add(session);
    const running = (await tryGetIdentity(session))?.running;
    if (running === undefined) return undefined;
    const first = known.getOrInsert(running, session);
    return first === session || isSameAddress(first, session)
      ? undefined
      : duplicateMachineWarning(first, session);
  };
  /** All instances on a host wait for the same promise. */
  const failIfDown = memoize((identity: Promise<MachineIdentity>) =>
    identity.catch((error: unknown): IdentifiedMachine => {
      if (error instanceof HostError && error.hostDown) throw error;
      return {};
    }),
  );
  return {
    register,
    getId: async (session) => (await tryGetIdentity(session))?.machine,
    findId: async (session) => (await findIdentity(session))?.machine,
    findRunningId: async (session) => qualifyMachine(session, (await findIdentity(session))?.running),
    hasAliases: () => hasAliases,
    getChangeRecords: (session) => latest.get(session)?.changeRecords ?? noChangeRecords,
    getRestoreMarkers: (session) => latest.get(session)?.restoreMarkers ?? [],
    hasNetworkHold: async (session) => (await findIdentity(session))?.hasNetworkHold === true,
    freezes,
    async refreshFreeze(session) {
      await new Promise<void>((resolve) => setImmediate(resolve));
      const response = await session
        .query(printFreeze, { purpose: "check for a freeze" })
        .catch(() => undefined);
      if (response !== undefined) setFreeze(session, parseFreeze(response.stdout.toString("utf8")));
    },
    forget: (session) => void identities.delete(session),
    isIdentified: (session) => latest.has(session),
    identify(session, isConfigured) {
      const identified = failIfDown(getIdentity(session));
      if (!isConfigured || registered.has(session)) return identified;
      return Promise.all([identified, register(session)]).then(([{ machine }, warning]) => ({
        machine,
        warning,
      }));
    },
    findConnectionFailure,
    recordFailure: (session) => void failed.add(session),
    hasFailed: (session) => failed.has(session),
    async checkBecome(session) {
      // The identity query has already run as the become user.
      if (!session.login.become || escalated.has(session) || latest.has(session)) return;
      escalated.add(session);
      await session.query(raw(":"), { purpose: "check privilege escalation" });
    },
    skipBecomeCheck: (session) => void escalated.add(session),
    hostsWithNewKeys: new Set(),
  };
}

/** Returns `Decision.installation` for the machine behind a session, or undefined if it has no ID and no host key. */
export function formatInstallation(
  session: ReadOnlySession,
  machine: MachineId | undefined,
): MachineKey | undefined {
  const { id = "", hostKey = "" } = machine ?? {};
  return id === "" && hostKey === "" ? undefined : qualifyMachine(session, `${id} ${hostKey}`);
}

/** Makes an identifier comparable between addresses. Returns undefined if it cannot be compared. */
function qualifyMachine({ login }: ReadOnlySession, identifier: string | undefined): MachineKey | undefined {
  // A command such as `chroot` can reach separate file systems that share all identifiers.
  if (login.transport === "local" || login.execCommand !== undefined) return undefined;
  if (identifier === undefined) return undefined;
  // Each loopback port counts as a host of its own, as in `isSameAddress`.
  return (isLoopback(login.address) ? `${identifier}:${login.port}` : identifier) as MachineKey;
}

async function queryIdentity(session: ReadOnlySession): Promise<MachineIdentity> {
  await new Promise<void>((resolve) => setImmediate(resolve));
  const { stdout } = await session.query(identityScript, { purpose: "identify the machine" });
  const output = stdout.toString("utf8");
  const found = /^machine (.*),(.*),(.*)$/m.exec(output);
  const hostKey = /^host key (\S+)$/m.exec(output)?.[1];
  const [, machine = "", boot = "", network = ""] = found ?? [];
  return {
    machine: {
      ...(/^[\da-f]{32}$/.test(machine) && { id: hashMachineId(machine) }),
      // Every instance stores this hash, so it is kept short.
      ...(hostKey !== undefined && { hostKey: hashMachineId(hostKey).slice(0, 12) }),
    },
    running: boot && network ? hashMachineId(`${machine} ${hostKey} ${boot} ${network}`) : undefined,
    restoreMarkers: parseRestoreMarkers(output),
    hasNetworkHold: /^network hold$/m.test(output),
    freeze: parseFreeze(output),
    changeRecords: Map.groupBy(parseChangeRecords(output), (name) => name.split(".")[0]!),
  };
}

/**
 * Hashes a machine ID as machine-id(5) requires: "with a cryptographic, keyed hash function, using a fixed,
 * application-specific key".
 */
const hashMachineId = (machine: string): string =>
  createHmac("sha256", "conn3x machine").update(machine).digest("hex").slice(0, 32);

/**
 * Checks whether two SSH sessions connect to the same address, regardless of the user. All loopback addresses are
 * treated as equal, because they usually indicate deliberate port forwarding.
 */
const isSameAddress = (a: ReadOnlySession, b: ReadOnlySession): boolean =>
  getRoute(a) === getRoute(b) || (isLoopback(a.login.address) && isLoopback(b.login.address));

const isLoopback = (address: string): boolean =>
  address === "localhost" || address === "::1" || /^127\.\d+\.\d+\.\d+$/.test(address);

const duplicateMachineWarning = (a: ReadOnlySession, b: ReadOnlySession): Diagnostic =>
  warningDiagnostic(
    "duplicate-machine",
    "Two hosts are the same machine",
    `${getRoute(a)} and ${getRoute(b)} connect to the same machine. Changes that are planned for both hosts are applied twice, so steps may revert each other's changes and handlers run twice. Use a single host name and address for this machine.`,
  );
