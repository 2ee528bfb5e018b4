/**
 * @module Validates the certificates and the private key of the `http` backend. Errors name the invalid setting,
 * because the TLS library reports only numeric codes or no error at all.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";

/** The PEM-encoded TLS credentials of the `http` backend. */
export interface HttpCertificates {
  /** The certificate authority to trust. If undefined, the system's authorities are used. */
  readonly ca: string | undefined;
  readonly certificate: string | undefined;
  /** The private key of the client certificate. */
  readonly privateKey: string | undefined;
}

/** Validates the certificates and the private key, and returns one error message for each problem. */
export function validateCertificates({ ca, certificate, privateKey }: HttpCertificates): readonly string[] {
  const certificates = { client_ca_certificate_pem: ca, client_certificate_pem: certificate };
  const bad = Object.entries(certificates)
    .filter(([, text]) => text !== undefined && tryParse(() => new X509Certificate(text)) === undefined)
    .map(([name]) => `"${name}" must contain a PEM-encoded certificate, not a file name.`);
  if (privateKey === undefined) return bad;
  const key = tryParse(() => createPrivateKey(privateKey));
  if (key === undefined)
    return [
      ...bad,
      '"client_private_key_pem" must contain a PEM-encoded private key without a passphrase, not a file name.',
    ];
  if (certificate === undefined || bad.length > 0 || new X509Certificate(certificate).checkPrivateKey(key))
    return bad;
  return ['"client_private_key_pem" does not match the certificate in "client_certificate_pem".'];
}

function tryParse<T>(text: () => T): T | undefined {
  try {
    return text();
  } catch {
    return undefined;
  }
}
