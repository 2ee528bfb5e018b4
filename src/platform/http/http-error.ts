/**
 * @module The error of a failed HTTP request. It replaces Node's messages, which contain low-level details such as
 * system calls and IP addresses.
 */

/**
 * A request that received no usable response. The message is a clause such as `the server refused the connection`, and
 * contains neither the URL nor any credentials.
 */
export class HttpError extends Error {
  /** Node's error code, or `TOO_LONG`, `TOO_SLOW`, `TOO_MANY`, `ABORTED`, `PROXY_…` or `ERR_INVALID_…`. */
  readonly code: string;

  constructor(message: string, code: string) {
    super(message);
    this.code = code;
  }

  /** Whether a retry would fail in the same way, as it does for an invalid certificate or an unknown host name. */
  get isPermanent(): boolean {
    return /CERT|TLS|SSL|EPROTO|UNABLE_TO_|ALTNAME|SELF_SIGNED|ENOTFOUND|TOO_|ERR_INVALID|ABORTED|PROXY_REFUSED/.test(
      this.code,
    );
  }
}

const trustAdvice =
  "(add the issuer's certificate to the connection's CA setting if you use one, and otherwise to the system's store or the file in NODE_EXTRA_CA_CERTS)";
const untrustedAuthority = `the server's certificate is signed by an untrusted authority ${trustAdvice}`;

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
  DEPTH_ZERO_SELF_SIGNED_CERT: `the server's certificate is self-signed ${trustAdvice}`,
  SELF_SIGNED_CERT_IN_CHAIN: untrustedAuthority,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrustedAuthority,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrustedAuthority,
  ERR_TLS_CERT_ALTNAME_INVALID: "the server's certificate does not match its host name",
  EPROTO: "the server does not support TLS on this port, or requires a client certificate",
};

/** Describes a connection error as a clause, such as `the server refused the connection`. */
export function describeConnectionError(error: unknown): string {
  // Node throws an AggregateError if a host name has several addresses and all of them failed.
  const [first] = error instanceof AggregateError ? (error.errors as readonly unknown[]) : [];
  const { code, message } = (first ?? error) as Partial<NodeJS.ErrnoException>;
  if (code === "ERR_SSL_EE_KEY_TOO_SMALL") return "the key of the client certificate is too short";
  if (/^ERR_SSL_.*CERT/.test(code ?? "")) return "the server requires a valid client certificate";
  if (code?.startsWith("ERR_SSL_")) return descriptionByCode.EPROTO!;
  return descriptionByCode[code ?? ""] ?? (message || code || "the connection failed");
}
