/**
 * @module Converts backend connection errors to readable messages, because Node's messages contain low-level details
 * such as system calls and IP addresses.
 */
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";

const descriptionByCode: Readonly<Record<string, string>> = {
  ECONNREFUSED: "the server refused the connection",
  ECONNRESET: "the server closed the connection",
  EHOSTUNREACH: "the server is unreachable",
  ENETUNREACH: "the network is unreachable",
  ENOTFOUND: "the host name was not found",
  EAI_AGAIN: "the DNS lookup failed",
  EPIPE: "the server closed the connection",
  ETIMEDOUT: "the server did not respond in time",
  CERT_HAS_EXPIRED: "the server's certificate has expired",
  DEPTH_ZERO_SELF_SIGNED_CERT: "the server's certificate is self-signed",
  SELF_SIGNED_CERT_IN_CHAIN: "the server's certificate is signed by an untrusted authority",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the server's certificate is signed by an untrusted authority",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the server's certificate is signed by an untrusted authority",
  ERR_TLS_CERT_ALTNAME_INVALID: "the server's certificate does not match its host name",
  EPROTO: "the server does not support TLS on this port, or requires a client certificate",
};

/** Describes a connection error as a clause, such as `the server refused the connection`. */
export function describeConnectionError(error: unknown): string {
  // Node throws an AggregateError if a host name has several addresses and all of them failed.
  const [first] = error instanceof AggregateError ? (error.errors as readonly unknown[]) : [];
  const { code, message } = (first ?? error) as Partial<NodeJS.ErrnoException>;
  if (/^ERR_SSL_.*CERT/.test(code ?? "")) return "the server requires a valid client certificate";
  if (code?.startsWith("ERR_SSL_")) return descriptionByCode.EPROTO!;
  return descriptionByCode[code ?? ""] ?? (message || code || "the connection failed");
}

/** Checks whether a host is a loopback name or address, or the directory of a Unix socket. */
const isLocalHost = (host: string): boolean =>
  host.startsWith("/") || /^(?:localhost|127(?:\.\d{1,3}){3}|\[?::1\]?)$/i.test(host);

/**
 * Returns a warning if the connection to a remote backend would let an attacker read or modify the state.
 *
 * @param reason a clause that explains the weakness, or undefined if the connection is secure
 * @param advice a sentence that explains how to secure the connection
 */
export const insecureConnectionWarning = (
  host: string,
  reason: string | undefined,
  advice: string,
): Diagnostic | undefined =>
  reason === undefined || isLocalHost(host)
    ? undefined
    : warningDiagnostic(
        "insecure-backend-connection",
        "Insecure backend connection",
        `${reason}, so an attacker on the network could read or modify the state, which contains secrets. ${advice}`,
      );
