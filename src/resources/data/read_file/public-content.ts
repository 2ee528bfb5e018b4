/** @module Recognises files that consist only of public keys and certificates. Sources: RFC 7468, RFC 9580 and sshd(8). */
import { X509Certificate } from "node:crypto";

const publicLabels = [
  "CERTIFICATE",
  "CERTIFICATE REQUEST",
  "TRUSTED CERTIFICATE",
  "X509 CRL",
  "PUBLIC KEY",
  "RSA PUBLIC KEY",
  "PGP PUBLIC KEY BLOCK",
];

/** Checks whether a file has at least one public key or certificate, and nothing else apart from blank lines. */
export function isPublicContent(content: Buffer): boolean {
  const lines = content
    .toString("latin1")
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
  return (lines.length > 0 && arePublicLines(lines)) || isBinaryCertificate(content);
}

function arePublicLines(lines: readonly string[]): boolean {
  let openLabel: string | undefined;
  for (const line of lines) {
    if (openLabel === undefined) {
      openLabel = publicLabels.find((label) => line === `-----BEGIN ${label}-----`);
      if (openLabel === undefined && !isSshPublicKey(line)) return false;
    } else if (line === `-----END ${openLabel}-----`) openLabel = undefined;
    else if (!/^(?:[A-Za-z0-9+/=]+|(?:Version|Comment): .*)$/.test(line)) return false;
  }
  return openLabel === undefined;
}

/** Matches a key or certificate with an optional comment. Options are not accepted, because they can contain secrets. */
function isSshPublicKey(line: string): boolean {
  const [type = "", data = ""] = line.split(/[ \t]+/, 2);
  if (!/^(?:ssh|ecdsa|sk)-/.test(type) || line.includes("PRIVATE KEY")) return false;
  // The data starts with the length of the type, in four bytes, and the type.
  return Buffer.from(data, "base64").toString("latin1", 4, 4 + type.length) === type;
}

function isBinaryCertificate(content: Buffer): boolean {
  try {
    return new X509Certificate(content).raw.equals(content);
  } catch {
    return false;
  }
}
