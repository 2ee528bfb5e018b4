/**
 * @module Passwords as PostgreSQL stores them in `pg_authid`: SCRAM-SHA-256 verifiers (RFC 5802, 5803, 7677). They are computed
 * here, so that the password reaches neither the host nor the server's log of statements.
 */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from "node:crypto";

const scramPattern = /^SCRAM-SHA-256\$([1-9]\d*):([\w+/=]+)\$[\w+/=]+:[\w+/=]+$/;

/** A role can store any verifier for itself: one with more iterations than these is replaced, not computed. */
const mostIterations = 100_000;

const isHash = (password: string): boolean =>
  scramPattern.test(password) || /^md5[0-9a-f]{32}$/.test(password);

function verifier(password: string, salt: Buffer, iterations: number): string {
  const salted = pbkdf2Sync(password, salt, iterations, 32, "sha256");
  const key = (name: string) => createHmac("sha256", salted).update(name).digest();
  const storedKey = createHash("sha256").update(key("Client Key")).digest("base64");
  return `SCRAM-SHA-256$${iterations}:${salt.toString("base64")}$${storedKey}:${key("Server Key").toString("base64")}`;
}

export const hashPassword = (password: string): string =>
  isHash(password) ? password : verifier(password, randomBytes(16), 4096);

/** A stored MD5 hash is never that of a plain password: it is to be replaced by a verifier. */
export function isHashOf(stored: string, password: string): boolean {
  if (isHash(password)) return stored === password;
  const [, iterations, salt] = scramPattern.exec(stored) ?? [];
  if (salt === undefined || Number(iterations) > mostIterations) return false;
  return verifier(password, Buffer.from(salt, "base64"), Number(iterations)) === stored;
}

/** Some clients rewrite such passwords before hashing (SASLprep, RFC 4013) and some do not: no verifier fits all. */
export const badPassword = (password: string): string | undefined =>
  password.normalize("NFKC") !== password || /[\p{Default_Ignorable_Code_Point}\u1680\u1806]/u.test(password)
    ? "must not contain invisible characters or compatibility characters such as ligatures, because clients hash them inconsistently"
    : undefined;
