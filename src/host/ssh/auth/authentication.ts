/**
 * @module Decides which credentials are offered to a host and in which order, and builds the error if the host refuses
 * all of them.
 */
import type { AnyAuthMethod, ParsedKey } from "ssh2";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { fingerprint } from "../../shell/ssh-keys.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import type { HostError } from "../host-error.ts";
import { UnusableKeyFileError } from "../host-error.ts";
import { type CachingSshAgent, canAgentProvideKey, createCachedAgent, isOneOfKeys } from "./agent-keys.ts";
import {
  type CredentialGroup,
  keyOffers,
  maxNotes,
  passwordOffers,
  type SshAuthAttempt,
} from "./auth-offers.ts";
import {
  findCertificateFiles,
  loadConfiguredKey,
  loadConfiguredPublicKeys,
  loadIdentityFiles,
  type PrivateKey,
} from "./private-key.ts";
import { loginRefusedError } from "./refused-login.ts";

/** The authentication state of one connection attempt. */
export interface AuthenticationState {
  /**
   * Returns the next authentication method to try, or undefined if all have been tried.
   * @param accepted the methods that the host accepts, or null before its first response
   * @param partial whether the last offer succeeded but the host requires further authentication (RFC 4252, 5.1)
   */
  next(accepted: readonly string[] | null, partial: boolean): Promise<AnyAuthMethod | undefined>;
  /** Describes the most recently offered credential, for the log. */
  lastOfferLabel(): string;
  /**
   * Returns the most recently offered public key in SSH wire format, or undefined if the last credential was not
   * a key.
   */
  lastOfferedKey(): Buffer | undefined;
  /** Returns an error that lists the credentials that were tried and the methods that the host accepts. */
  refusalError(reason?: string): HostError;
}

/**
 * Prepares the credentials for one connection attempt. Hosts limit the number of tries, so the order matters:
 * 1. the keys that are configured in the `ssh` block or in `ssh_config`, loaded from a file or from the agent;
 * 2. the agent's other keys;
 * 3. the default identity files;
 * 4. the password;
 * 5. the same keys with other signature algorithms, which rarely succeed;
 * 6. the method `none`, which servers such as Tailscale SSH accept. OpenSSH tries it first, at the cost of a round trip.
 * @throws HostError with code `login_settings` if the configured key cannot be used
 */
export async function createAuthentication(login: EffectiveLoginSettings): Promise<AuthenticationState> {
  const tried: string[] = [];
  const accepted: string[] = [];
  const notes: string[] = [];
  let hostAccepts: readonly string[] | null = null;
  const stages = await createOfferStages(login, notes);
  const certificates = await findCertificateFiles(login);

  let waiting = [...stages];
  let found: SshAuthAttempt[] = [];
  let last: SshAuthAttempt | undefined;
  let hasTriedNone = false;

  const isWanted = ({ method, label }: Pick<SshAuthAttempt, "method" | "label">): boolean => {
    // Sending a wrong password through both `password` and `keyboard-interactive` would count twice towards an account
    // lockout.
    const again = method === "keyboard-interactive" && tried.includes("password");
    if (accepted.includes(label) || (again && hostAccepts?.includes("password"))) return false;
    if (hostAccepts === null || hostAccepts.includes(method)) return true;
    // Once the host has accepted one key, the error message does not need to explain why the other keys were skipped.
    if (notes.length < maxNotes && (method !== "publickey" || accepted.length === 0)) {
      notes.push(`${label}: the host does not accept ${method}`);
    }
    return false;
  };
  const nextOffer = async (): Promise<SshAuthAttempt | undefined> => {
    for (;;) {
      const offer = found.shift();
      if (offer !== undefined) return offer;
      const stage = waiting.shift();
      if (stage === undefined) return undefined;
      if (!stage.isReportedAsGroup || isWanted(stage)) found = [...(await stage.find())];
    }
  };

  return {
    async next(methods, partial) {
      hostAccepts = methods ?? hostAccepts;
      if (partial && last !== undefined) {
        accepted.push(last.label);
        // After a partial success, the host may accept methods that it rejected before, so all credentials are
        // considered again.
        [waiting, found] = [[...stages], []];
      }
      for (let offer = await nextOffer(); offer !== undefined; offer = await nextOffer()) {
        if (!isWanted(offer)) continue;
        last = offer;
        if (!tried.includes(offer.label)) tried.push(offer.label);
        return offer.authMethod;
      }
      last = undefined;
      if (hasTriedNone || accepted.length > 0) return undefined;
      hasTriedNone = true;
      return { type: "none", username: login.user };
    },
    lastOfferLabel: () => last?.label ?? 'the method "none"',
    lastOfferedKey: () => last?.publicKey,
    refusalError: (reason) =>
      loginRefusedError(login, { tried, accepted, notes, methods: hostAccepts ?? [], certificates, reason }),
  };
}

async function createOfferStages(
  login: EffectiveLoginSettings,
  notes: string[],
): Promise<readonly CredentialGroup[]> {
  const agent = createCachedAgent(login);
  const seen: ParsedKey[] = [];
  const fallbackOffers: SshAuthAttempt[] = [];
  const createOffers = (key: ParsedKey, label: string, from?: CachingSshAgent): readonly SshAuthAttempt[] => {
    if (seen.some((other) => other.getPublicSSH().equals(key.getPublicSSH()))) return [];
    seen.push(key);
    const [first, ...more] = keyOffers(login, key, label, notes, from?.agent);
    fallbackOffers.push(...more);
    return first === undefined ? [] : [first];
  };
  const fromAgent = async (isSelected: (key: ParsedKey) => boolean): Promise<readonly SshAuthAttempt[]> => {
    const agentKeys = await agent?.listKeys();
    if (agentKeys === undefined || agentKeys instanceof Error) return [];
    return agentKeys.filter(isSelected).flatMap((key) => createOffers(key, agentLabel(key), agent));
  };
  const fromFile = async (path: string): Promise<readonly SshAuthAttempt[]> =>
    fromAgent(isOneOfKeys(await loadConfiguredPublicKeys(login, [path])));

  const { key: named, problem: keyProblem } = await tryLoadConfiguredKey(login);
  const files =
    login.privateKey !== undefined || login.privateKeyFile !== undefined
      ? []
      : await loadIdentityFiles(login);
  const fileStages = files.map((file): CredentialGroup => {
    const { path, key, problem } = file;
    return keyStage(`key ${path}`, async () => {
      if (key !== undefined) return createOffers(key.key, `key ${key.label}`);
      const offers = await fromFile(path);
      if (offers.length === 0 && problem !== undefined) notes.push(problem);
      return offers;
    });
  });
  const agentStage = keyStage("agent", async () => {
    const agentKeys = await agent?.listKeys();
    if (agentKeys instanceof Error) notes.push(`agent keys (${systemReason(agentKeys)})`);
    if (agentKeys === undefined || agentKeys instanceof Error) return [];
    const isConfigured = isOneOfKeys(await loadConfiguredPublicKeys(login));
    if (keyProblem !== undefined && !agentKeys.some(isConfigured)) notes.push(keyProblem);
    const offers = [
      ...(await fromAgent(isConfigured)),
      ...(login.identitiesOnly ? [] : await fromAgent(() => true)),
    ];
    if (agentKeys.length === 0) notes.push("the SSH agent has no keys");
    else if (login.identitiesOnly && !agentKeys.some(isConfigured))
      notes.push("the SSH agent has none of the configured keys");
    return offers;
  });
  const passwords = passwordOffers(login, notes);
  return [
    ...(named === undefined
      ? []
      : [keyStage(`key ${named.label}`, async () => createOffers(named.key, `key ${named.label}`))]),
    ...(login.identitiesNamed ? fileStages : []),
    ...(agent === undefined ? [] : [{ ...agentStage, isReportedAsGroup: true as const }]),
    ...(login.identitiesNamed ? [] : fileStages),
    ...passwords.map(
      (offer): CredentialGroup => ({
        method: offer.method,
        label: offer.label,
        find: async () => [offer],
        isReportedAsGroup: true,
      }),
    ),
    keyStage("other signatures", async () => fallbackOffers),
  ];
}

/** Creates a lazily loaded group of public keys to offer to the host. The result of `find` is memoized. */
function keyStage(label: string, find: () => Promise<readonly SshAuthAttempt[]>): CredentialGroup {
  let found: Promise<readonly SshAuthAttempt[]> | undefined;
  return {
    method: "publickey",
    label,
    find() {
      found ??= find();
      return found;
    },
  };
}

const agentLabel = (key: ParsedKey): string => `key ${fingerprint(key.getPublicSSH())} (agent)`;

/**
 * Loads the configured private key. If the key is encrypted or only its public part is available, the SSH agent may
 * still be able to sign with it. In that case the error is returned rather than thrown.
 */
async function tryLoadConfiguredKey(
  login: EffectiveLoginSettings,
): Promise<{ readonly key?: PrivateKey | undefined; readonly problem?: string }> {
  try {
    return { key: await loadConfiguredKey(login) };
  } catch (error) {
    if (!(error instanceof UnusableKeyFileError) || !(await canAgentProvideKey(login))) throw error;
    return { problem: error.message };
  }
}
