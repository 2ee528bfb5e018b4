/** @module Builds the algorithm lists for the key exchange, and reports weak or incompatible algorithms. */
import type ssh2 from "ssh2";
import {
  algorithmKinds,
  defaultRsaSize,
  isWeak,
  type SshAlgorithmCategory,
  toSettingName,
} from "../config/algorithms.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { HostError } from "../host-error.ts";

/**
 * Returns the algorithms that are allowed for a host, in the format that the `ssh2` library expects.
 * @param keyTypes the host key types to prefer, so that the host presents a key that is already known
 * @throws HostError with code `login_settings` if a list does not contain any supported algorithm
 */
export function offeredAlgorithms(
  login: EffectiveLoginSettings,
  keyTypes: readonly string[],
): ssh2.Algorithms {
  const { algorithms, host } = login;
  for (const kind of algorithmKinds) {
    if (algorithms[kind].length > 0) continue;
    throw new HostError(
      "login_settings",
      host,
      `${algorithms.sources[kind] ?? toSettingName(kind)} for ${host} does not allow any algorithm that the "ssh2" transport supports`,
      'Allow another algorithm, or set transport = "openssh" to use the algorithms of the system\'s ssh.',
    );
  }
  return {
    kex: [...algorithms.kexAlgorithms],
    serverHostKey: sortPreferredFirst(algorithms.hostKeyAlgorithms, keyTypes),
    cipher: [...algorithms.ciphers],
    hmac: [...algorithms.macs],
    compress: [...algorithms.compression],
  } as ssh2.Algorithms;
}

function sortPreferredFirst(all: readonly string[], keyTypes: readonly string[]): readonly string[] {
  const isPreferred = (algorithm: string): boolean =>
    keyTypes.includes(algorithm.startsWith("rsa-") ? "ssh-rsa" : algorithm);
  return [...all.filter(isPreferred), ...all.filter((algorithm) => !isPreferred(algorithm))];
}

/** The algorithms that client and server agreed on in the key exchange, as reported by `ssh2`. */
export interface NegotiatedAlgorithms {
  readonly kex: string;
  readonly serverHostKey: string;
  readonly cs: { readonly cipher: string; readonly mac: string };
  readonly sc: { readonly cipher: string; readonly mac: string };
}

/**
 * Returns warnings about weak algorithms that are allowed or in use. A warning about `ssh_config` omits the host name,
 * because it usually applies to many hosts.
 * @param negotiated the result of the key exchange, which is unavailable with the `openssh` transport
 */
export function weakAlgorithmWarnings(
  login: EffectiveLoginSettings,
  negotiated?: NegotiatedAlgorithms,
): readonly string[] {
  const { algorithms, host } = login;
  const used: Readonly<Record<SshAlgorithmCategory, readonly string[]>> = {
    kexAlgorithms: [negotiated?.kex ?? ""],
    hostKeyAlgorithms: [negotiated?.serverHostKey ?? ""],
    ciphers: [negotiated?.cs.cipher ?? "", negotiated?.sc.cipher ?? ""],
    macs: [negotiated?.cs.mac ?? "", negotiated?.sc.mac ?? ""],
    pubkeyAcceptedAlgorithms: [],
  };
  const weak = algorithmKinds.flatMap((kind) => {
    const source = algorithms.sources[kind];
    const allowed = source === undefined ? [] : algorithms[kind];
    const found = new Set([...allowed, ...used[kind]].filter((name) => isWeak(kind, name)));
    if (found.size === 0) return [];
    return [
      {
        description: `${[...found].join(", ")} (${source ?? toSettingName(kind)})`,
        isOwn: source === undefined || login[kind] !== undefined,
      },
    ];
  });
  const { requiredRsaSize: bits, rsaSizeSource } = algorithms;
  if (bits < defaultRsaSize)
    weak.push({
      description: `RSA with ${bits} bits (${rsaSizeSource})`,
      isOwn: login.requiredRsaSize !== undefined,
    });
  return [
    { subject: `The SSH configuration for ${host}`, found: weak.filter(({ isOwn }) => isOwn) },
    { subject: "ssh_config", found: weak.filter(({ isOwn }) => !isOwn) },
  ]
    .filter(({ found }) => found.length > 0)
    .map(
      ({ subject, found }) =>
        `${subject} allows ${found.map(({ description }) => description).join(" and ")}. This is weak cryptography that an attacker on the network may be able to break.`,
    );
}

/** The patterns that identify each category of algorithms in the error messages and debug output of `ssh2`. */
const mismatchPatterns: readonly (readonly [error: RegExp, debug: RegExp, kind: SshAlgorithmCategory])[] = [
  [/key exchange algorithm/, /KEX method/, "kexAlgorithms"],
  [/host key format/, /Host key format/, "hostKeyAlgorithms"],
  [/cipher/, /cipher/, "ciphers"],
  [/MAC/, /MAC/, "macs"],
];

/**
 * Returns the error for a host that supports none of the allowed algorithms, or undefined if `error` has another cause.
 * @param error the error from `ssh2`
 * @param reported the debug lines from `ssh2` that list the host's algorithms
 */
export function algorithmMismatchError(
  login: EffectiveLoginSettings,
  error: Error,
  reported: readonly string[],
): HostError | undefined {
  if (!/no matching/.test(error.message)) return undefined;
  const found = mismatchPatterns.find(([pattern]) => pattern.test(error.message));
  const { host, algorithms } = login;
  const [, debug, kind] = found ?? [];
  const line = reported.findLast((text) => text.includes("(remote)") && debug?.test(text));
  const offers = (line?.split(": ").at(-1)?.split(",") ?? [])
    .filter((name) => /^(?!ext-info-|kex-strict-)[\w@.+-]{1,64}$/.test(name))
    .slice(0, 20);
  const weak = kind === undefined ? [] : offers.filter((name) => isWeak(kind, name));
  const description = kind === undefined ? "algorithms" : kindLabels[kind];
  const source = kind && algorithms.sources[kind];
  return new HostError(
    "algorithms",
    host,
    `${host} supports none of the allowed ${description}${source ? ` (${source})` : ""}. It offers: ${offers.join(", ") || "none"}`,
    weak.length > 0
      ? `The host offers weak algorithms. Upgrade or reconfigure sshd on the host. To allow a weak algorithm temporarily, set ${toSettingName(kind!)} = "+${weak[0]}" in the ssh settings of this host.`
      : 'Try transport = "openssh", which may support one of the algorithms that the host offers.',
    false,
    { cause: error },
  );
}

const kindLabels: Readonly<Record<SshAlgorithmCategory, string>> = {
  kexAlgorithms: "key exchange algorithms",
  hostKeyAlgorithms: "host key algorithms",
  ciphers: "ciphers",
  macs: "MACs",
  pubkeyAcceptedAlgorithms: "public key algorithms",
};
