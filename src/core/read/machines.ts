/**
 * @module Which machine a host is. Notices hosts that are one machine under several addresses: what is done for each is
 * then done twice there, and a service is restarted once for each. Also notices a machine that has replaced an earlier one.
 */
import { createHmac } from "node:crypto";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { hostOf } from "../../host/login/index.ts";
import { script, tidy } from "../../host/shell/script.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";

export interface Machines {
  /**
   * Asks the host together with whatever else is asked in this turn of the event loop; once for each session.
   *
   * @returns a warning, once, when another address was found to lead to the same machine before
   */
  meet(session: Session): Promise<Diagnostic | undefined>;
  /**
   * Distinguishes the machine from another one at its address: one that was installed anew has another. Asked likewise.
   *
   * @returns a keyed hash of its machine-id(5), which must not be given away as it is; undefined where it has none
   */
  idOf(session: Session): Promise<string | undefined>;
  /**
   * Makes sure that the host is there, by the same question: of a command without guards nothing else is asked.
   *
   * @throws HostError when the host as a whole cannot be worked with
   */
  reach(session: Session): Promise<void>;
}

/**
 * Clones of one image share its machine-id(5), and containers their kernel's boot: only together with the network they
 * are in (namespaces(7)) do they distinguish machines.
 */
const identify =
  tidy(script`{ read -r m </etc/machine-id; read -r b </proc/sys/kernel/random/boot_id; } 2>/dev/null
n=$(readlink /proc/self/ns/net); echo "machine $m,$b,$n"`);

interface Identity {
  /** Hash of `/etc/machine-id`; undefined where there is none, or none yet. */
  readonly machine: string | undefined;
  /** Distinguishes it from its clones; undefined where the host does not say. */
  readonly running: string | undefined;
}

export function createMachines(): Machines {
  const met = new Set<Session>();
  const asked = new Map<Session, Promise<Identity>>();
  /** By what identifies a machine: the host that it was first met as. */
  const known = new Map<string, Session>();
  const answerOf = (session: Session): Promise<Identity> => {
    const before = asked.get(session);
    if (before !== undefined) return before;
    const identity = ask(session);
    asked.set(session, identity);
    // Who did not answer is asked again.
    identity.catch(() => asked.delete(session));
    return identity;
  };
  const identityOf = (session: Session) => answerOf(session).catch(() => undefined);
  return {
    async meet(session) {
      if (met.has(session) || session.login.transport === "local") return undefined;
      met.add(session);
      const { machine = "", running } = (await identityOf(session)) ?? {};
      if (running === undefined) return undefined;
      const key = `${machine} ${running}`;
      const first = known.get(key);
      if (first === undefined) known.set(key, session);
      return first === undefined || isOneAddress(first, session) ? undefined : sameMachine(first, session);
    },
    idOf: async (session) => (await identityOf(session))?.machine,
    async reach(session) {
      try {
        await answerOf(session);
      } catch (error) {
        if (error instanceof HostError && error.hostDown) throw error;
      }
    },
  };
}

async function ask(session: Session): Promise<Identity> {
  await new Promise<void>((resolve) => setImmediate(resolve));
  const { stdout } = await session.ask(identify, { purpose: "identify the machine" });
  const found = /^machine (.*),(.*),(.*)$/m.exec(stdout.toString("utf8"));
  const [, machine = "", boot = "", network = ""] = found ?? [];
  return {
    machine: /^[\da-f]{32}$/.test(machine) ? hashOf(machine) : undefined,
    running: boot === "" || network === "" ? undefined : `${boot} ${network}`,
  };
}

/** As machine-id(5) asks: "hashed with a cryptographic, keyed hash function, using a fixed, application-specific key". */
const hashOf = (machine: string): string =>
  createHmac("sha256", "conn3x machine").update(machine).digest("hex").slice(0, 32);

/** Whoever logs in. Forwarded ports of one's own machine lead to whatever was meant by them. */
const isOneAddress = (a: Session, b: Session): boolean =>
  hostOf(a) === hostOf(b) || (isLoopback(a.login.address) && isLoopback(b.login.address));

const isLoopback = (address: string): boolean =>
  address === "localhost" || address === "::1" || /^127\.\d+\.\d+\.\d+$/.test(address);

const sameMachine = (a: Session, b: Session): Diagnostic =>
  warningDiagnostic(
    "duplicate-machine",
    "Two hosts are the same machine",
    `${hostOf(a)} and ${hostOf(b)} connect to the same machine. Changes that are planned for both hosts are applied twice, so steps may revert each other's changes and handlers run twice. Use a single host name and address for this machine.`,
  );
