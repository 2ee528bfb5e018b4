/**
 * @module Computes the `authentication_string` of an account on the controller, so that the server's logs never see the password.
 */
import { createHash } from "node:crypto";

export const nativePlugin = "mysql_native_password";

/** Returns the value that the plugin stores for the password; undefined if it is salted or the plugin is not known. */
export function hashPassword(plugin: string | undefined, password: string): string | undefined {
  if (plugin === nativePlugin) return `*${sha1(sha1(password)).toString("hex").toUpperCase()}`;
  return plugin === "ed25519" ? deriveEd25519Key(password).toString("base64").replace(/=+$/, "") : undefined;
}

const sha1 = (data: string | Buffer): Buffer => createHash("sha1").update(data).digest();

/** A point of edwards25519 in extended coordinates. The constants and formulas are those of RFC 8032, section 5.1. */
type Point = readonly [x: bigint, y: bigint, z: bigint, t: bigint];

const prime = 2n ** 255n - 19n;
const curveD = 37095705934669439343138083508754565189542113879843219016388785533085940283555n;
const baseX = 15112221349535400772501151409588531511454012693041857206046113283949847762202n;
const baseY = 46316835694926478169428394003475163141307993866256225615783033603165251855960n;

const reduce = (value: bigint): bigint => ((value % prime) + prime) % prime;

/** Adds two points: RFC 8032, section 5.1.4. The formula is complete, so it also doubles a point. */
function addPoints([x1, y1, z1, t1]: Point, [x2, y2, z2, t2]: Point): Point {
  const [a, b, c, d] = [(y1 - x1) * (y2 - x2), (y1 + x1) * (y2 + x2), 2n * curveD * t1 * t2, 2n * z1 * z2];
  const [e, f, g, h] = [b - a, d - c, d + c, b + a];
  return [reduce(e * f), reduce(g * h), reduce(f * g), reduce(e * h)];
}

/** Combines `count` copies of an element by double-and-add. `count` is positive. */
function repeat<T>(element: T, count: bigint, combine: (a: T, b: T) => T): T {
  if (count === 1n) return element;
  const half = repeat(combine(element, element), count >> 1n, combine);
  return count & 1n ? combine(half, element) : half;
}

/**
 * Derives the public key as in RFC 8032, section 5.1.5. MariaDB uses the password as the private key, whatever its length
 * (`plugin/auth_ed25519/ref10/keypair.c`), while `node:crypto` accepts only 32 bytes.
 */
function deriveEd25519Key(password: string): Buffer {
  const digest = createHash("sha512").update(password).digest().subarray(0, 32);
  const scalar = (BigInt(`0x${digest.reverse().toString("hex")}`) & (2n ** 254n - 8n)) | (2n ** 254n);
  const [x, y, z] = repeat<Point>([baseX, baseY, 1n, reduce(baseX * baseY)], scalar, addPoints);
  const inverse = repeat(z, prime - 2n, (a, b) => reduce(a * b));
  const encoded = reduce(y * inverse) | ((reduce(x * inverse) & 1n) << 255n);
  return Buffer.from(encoded.toString(16).padStart(64, "0"), "hex").reverse();
}
