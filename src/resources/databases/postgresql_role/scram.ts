/**
 * @module Computes the SCRAM-SHA-256 verifiers that PostgreSQL stores in `pg_authid` (RFC 5802, 5803, 7677). They are
 * computed on the controller, so that the password never reaches the host or the server's statement log.
 */
import { createHmac, hash, pbkdf2Sync, randomBytes } from "node:crypto";

const scramPattern = /^SCRAM-SHA-256\$([1-9]\d*):([\w+/=]+)\$[\w+/=]+:[\w+/=]+$/;

/**
 * The maximum SCRAM iteration count for which a stored password hash is verified. A role could cause a denial of
 * service by storing a very expensive hash, so hashes above this limit are simply replaced.
 */
const maxIterations = 100_000;

const isHash = (password: string): boolean =>
  scramPattern.test(password) || /^md5[0-9a-f]{32}$/.test(password);

function computeVerifier(password: string, salt: Buffer, iterations: number): string {
  const salted = pbkdf2Sync(password, salt, iterations, 32, "sha256");
  const key = (name: string) => createHmac("sha256", salted).update(name).digest();
  const storedKey = hash("sha256", key("Client Key"), "base64");
  return `SCRAM-SHA-256$${iterations}:${salt.toString("base64")}$${storedKey}:${key("Server Key").toString("base64")}`;
}

/**
 * Returns a SCRAM verifier with a random salt for a password. A value that is already a SCRAM or MD5 hash is returned
 * unchanged.
 */
export const hashPassword = (password: string): string =>
  isHash(password) ? password : computeVerifier(password, randomBytes(16), 4096);

/**
 * Checks whether a stored hash matches a password. An MD5 hash never matches a plain-text password, so that it is
 * upgraded to SCRAM.
 */
export function isHashOf(stored: string, password: string): boolean {
  if (isHash(password)) return stored === password;
  const [, iterations, salt] = scramPattern.exec(stored) ?? [];
  if (salt === undefined || Number(iterations) > maxIterations) return false;
  return computeVerifier(password, Buffer.from(salt, "base64"), Number(iterations)) === stored;
}

/**
 * Rejects passwords that SASLprep (RFC 4013) would change. Only some clients apply SASLprep before hashing, so no
 * verifier would work for all of them.
 */
export const validatePassword = (password: string): string | undefined =>
  password.normalize("NFKC") !== password || /[\p{Default_Ignorable_Code_Point}\u1680\u1806]/u.test(password)
    ? "must not contain invisible characters or compatibility characters such as ligatures, because clients hash them inconsistently"
    : undefined;
