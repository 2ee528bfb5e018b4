/**
 * @module Builds the error for a failed SSH authentication. It lists the credentials that were tried, partially
 * accepted or skipped.
 */
import { HostError, printableExcerpt } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";

/** The record of a failed authentication, from which the error message is built. */
export interface FailedAuthenticationDetails {
  /** Descriptions of the keys and passwords that were offered to the SSH server. */
  readonly tried: readonly string[];
  /** The entries of {@link tried} that succeeded as one factor of a multi-factor login. */
  readonly accepted: readonly string[];
  /** The reasons why some credentials were skipped instead of being offered to the SSH server. */
  readonly notes: readonly string[];
  /** The authentication methods that the host accepts. */
  readonly methods: readonly string[];
  /** The certificate files that exist but were not used. */
  readonly certificates: readonly string[];
  /** The host's own explanation of the refusal, if it sent one. */
  readonly reason: string | undefined;
}

export function loginRefusedError(
  { host, user }: SshLoginSettings,
  summary: FailedAuthenticationDetails,
): HostError {
  const { tried, accepted, notes, methods, certificates, reason } = summary;
  const refused = tried.filter((label) => !accepted.includes(label));
  const triedLabel = accepted.length > 0 ? "Also tried" : "Tried";
  const nothing =
    accepted.length > 0
      ? []
      : [
          "No usable private key, agent key or password is available. Set private_key_file, or add a key with ssh-add.",
        ];
  const sentences = [
    ...(refused.length > 0 ? [`${triedLabel}: ${refused.join(", ")}.`] : nothing),
    ...(notes.length > 0 ? [`Not tried: ${[...new Set(notes)].join("; ")}.`] : []),
    ...(methods.length > 0 ? [`The host accepts: ${printableExcerpt(methods.join(", "))}.`] : []),
    ...certificates.map(
      (file) => `The certificate ${file} was not used, because certificates require transport = "openssh".`,
    ),
  ];
  const message =
    accepted.length > 0
      ? `${host} accepted ${accepted.join(", ")} for ${user}, but requires further authentication`
      : `${host} refused the login as ${user}`;
  const reasonSuffix = reason === undefined ? "" : `: ${reason}`;
  return new HostError("login_refused", host, `${message}${reasonSuffix}`, sentences.join(" "));
}
