/** @module Makes the controller trust the certificate authorities of its operating system, as OpenTofu does. */

let isLoaded = false;

/**
 * Adds the system's certificate authorities to those that Node.js trusts by default. On Linux, `SSL_CERT_FILE` and
 * `SSL_CERT_DIR` select them. The first call takes about 0.1 s, so call this just before a TLS connection.
 */
export function trustSystemAuthorities(): void {
  if (isLoaded) return;
  const tls = process.getBuiltinModule("node:tls");
  const authorities = new Set([...tls.getCACertificates("default"), ...tls.getCACertificates("system")]);
  tls.setDefaultCACertificates([...authorities]);
  isLoaded = true;
}

/** Returns the trusted authorities in PEM format, for a library that does not use the TLS stack of Node.js. */
export function readTrustedAuthorities(): Buffer {
  trustSystemAuthorities();
  return Buffer.from(process.getBuiltinModule("node:tls").getCACertificates("default").join("\n"));
}
