/**
 * @module The keys of the user's agent.
 */
import type { Duplex } from "node:stream";
import type { GetStreamCallback, ParsedKey } from "ssh2";
import ssh2, { type OpenSSHAgent } from "ssh2";
import { PlainError } from "../../../diagnostics/defect.ts";
import type { EffectiveLogin } from "../config/effective-login.ts";
import { loadConfiguredPublicKeys } from "./private-key.ts";

/** Milliseconds in which an agent lists its keys. (For a signature it may ask a person.) */
const listTimeoutMs = 5_000;
/** Bytes that an agent may answer with: it has no more keys than that. OpenSSH's takes 256 KiB for one message. */
const maxResponseBytes = 1024 * 1024;

/** Why an agent's keys cannot be listed, in words. */
class AgentError extends PlainError {}

/** An agent whose answers have an end. */
class BoundedAgent extends ssh2.OpenSSHAgent {
  override getStream(done: GetStreamCallback): void {
    super.getStream((error, stream) => {
      let received = 0;
      const socket = stream as Duplex | undefined;
      socket?.pause().on("data", (chunk: Buffer) => {
        received += chunk.length;
        if (received > maxResponseBytes) socket.destroy();
      });
      done(error, stream!);
    });
  }
}

/** The keys of an agent, or why they cannot be listed. */
function listAgentKeys(agent: OpenSSHAgent): Promise<readonly ParsedKey[] | AgentError> {
  return new Promise((done) => {
    const timer = setTimeout(
      () => done(new AgentError(`it did not respond within ${listTimeoutMs / 1000} s`)),
      listTimeoutMs,
    );
    agent.getIdentities((error, keys) => {
      clearTimeout(timer);
      // `ssh2` has no more words for it than these.
      const isReachable = error?.message !== "Failed to connect to agent";
      const reason = isReachable ? "it sent an invalid response" : "it cannot be reached";
      done(error ? new AgentError(reason) : ((keys as ParsedKey[] | undefined) ?? []));
    });
  });
}

/** The login's agent, asked once for what it holds. */
export interface CachedAgent {
  readonly agent: OpenSSHAgent;
  listKeys(): Promise<readonly ParsedKey[] | AgentError>;
}

/** @returns undefined where none is to be asked */
export function createCachedAgent({ agentSocket }: EffectiveLogin): CachedAgent | undefined {
  if (agentSocket === undefined) return undefined;
  const agent = new BoundedAgent(agentSocket);
  let agentKeys: Promise<readonly ParsedKey[] | AgentError> | undefined;
  return {
    agent,
    listKeys() {
      agentKeys ??= listAgentKeys(agent);
      return agentKeys;
    },
  };
}

/** @param keys public keys in wire form */
export const isOneOfKeys =
  (keys: readonly Buffer[]) =>
  (key: ParsedKey): boolean =>
    keys.some((other) => other.equals(key.getPublicSSH()));

/** Whether the login's agent has the key that it names or, where it names none or it is unknown which that is, any. */
export async function canAgentProvideKey(login: EffectiveLogin): Promise<boolean> {
  if (login.agentSocket === undefined) return false;
  const agentKeys = await listAgentKeys(new BoundedAgent(login.agentSocket));
  if (agentKeys instanceof Error || agentKeys.length === 0) return false;
  const namesOne = login.privateKey !== undefined || login.privateKeyFile !== undefined;
  const wanted = namesOne ? await loadConfiguredPublicKeys(login) : [];
  return wanted.length === 0 || agentKeys.some(isOneOfKeys(wanted));
}
