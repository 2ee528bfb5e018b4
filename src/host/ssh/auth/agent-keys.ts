/** @module Lists the keys in the user's SSH agent. */
import type { Duplex } from "node:stream";
import type { GetStreamCallback, ParsedKey } from "ssh2";
import ssh2, { type OpenSSHAgent } from "ssh2";
import { DisplayableError } from "../../../diagnostics/internal-error.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { loadConfiguredPublicKeys } from "./private-key.ts";

/** The timeout for listing an agent's keys. It does not apply to signing, for which the agent may prompt the user. */
const listTimeoutMs = 5_000;
/**
 * The size limit for an agent's responses, which is ample for any key list. OpenSSH limits a single message to 256 KiB.
 */
const maxResponseBytes = 1024 * 1024;

/** The reason why the keys of an SSH agent could not be listed. */
class SshAgentError extends DisplayableError {}

/** An SSH agent client that closes the socket if the agent sends more than `maxResponseBytes`. */
class SizeLimitedSshAgent extends ssh2.OpenSSHAgent {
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

/** Returns the keys in an SSH agent, or an error value if they cannot be listed. */
function listAgentKeys(agent: OpenSSHAgent): Promise<readonly ParsedKey[] | SshAgentError> {
  return new Promise((done) => {
    const timer = setTimeout(
      () => done(new SshAgentError(`the SSH agent did not respond within ${listTimeoutMs / 1000} s`)),
      listTimeoutMs,
    );
    agent.getIdentities((error, keys) => {
      clearTimeout(timer);
      // The `ssh2` library does not set error codes here, so the message text has to be compared.
      const isReachable = error?.message !== "Failed to connect to agent";
      const reason = isReachable
        ? "the SSH agent sent an invalid response"
        : "the SSH agent cannot be reached";
      done(error ? new SshAgentError(reason) : ((keys as ParsedKey[] | undefined) ?? []));
    });
  });
}

/** An SSH agent whose key list is requested once and then cached. */
export interface CachingSshAgent {
  readonly agent: OpenSSHAgent;
  listKeys(): Promise<readonly ParsedKey[] | SshAgentError>;
}

/** Creates an SSH agent client that caches the key list. Returns undefined if the connection does not use an agent. */
export function createCachedAgent({ agentSocket }: EffectiveLoginSettings): CachingSshAgent | undefined {
  if (agentSocket === undefined) return undefined;
  const agent = new SizeLimitedSshAgent(agentSocket);
  let agentKeys: Promise<readonly ParsedKey[] | SshAgentError> | undefined;
  return {
    agent,
    listKeys() {
      agentKeys ??= listAgentKeys(agent);
      return agentKeys;
    },
  };
}

/** Returns a predicate that checks whether a key is one of `keys`, which are public keys in SSH wire format. */
export const isOneOfKeys =
  (keys: readonly Buffer[]) =>
  (key: ParsedKey): boolean =>
    keys.some((other) => other.equals(key.getPublicSSH()));

/**
 * Checks whether the SSH agent holds the key that is configured for the connection. If no key is configured, or its
 * public key cannot be determined, returns true as long as the agent holds any key.
 */
export async function canAgentProvideKey(login: EffectiveLoginSettings): Promise<boolean> {
  if (login.agentSocket === undefined) return false;
  const agentKeys = await listAgentKeys(new SizeLimitedSshAgent(login.agentSocket));
  if (agentKeys instanceof Error || agentKeys.length === 0) return false;
  const namesOne = login.privateKey !== undefined || login.privateKeyFile !== undefined;
  const wanted = namesOne ? await loadConfiguredPublicKeys(login) : [];
  return wanted.length === 0 || agentKeys.some(isOneOfKeys(wanted));
}
