/**
 * @module An S3 object that only the holder of a lease can write. Each write requires the entity tag that the holder has
 * last seen. A new holder rewrites the object, which makes the entity tags of all earlier holders invalid.
 */

import { createFencedError, createModifiedError } from "../../../engine/state/backend/reservation.ts";
import { requestFailures } from "../../../engine/state/state-backend.ts";
import type { S3Lease } from "./s3-lease-record.ts";
import { readVersion, type S3Access, writeVersion } from "./s3-versions.ts";

/** How often a new holder tries to rewrite an object that the previous holder is still writing. */
const maxFenceAttempts = 20;

export class FencedObject {
  readonly name: string;
  readonly #access: S3Access;
  readonly #key: string;
  readonly #lease: S3Lease | undefined;
  /**
   * The entity tag, or null if the object does not exist. A tag that was read may belong to a later holder, so it is
   * verified only once the lease has been checked after the read.
   */
  #current: { readonly version: string | null; readonly isVerified: boolean } | undefined;

  /** Without a lease, every write fails. */
  constructor(access: S3Access, key: string, lease: S3Lease | undefined) {
    this.name = access.bucket.describe(key);
    this.#access = access;
    this.#key = key;
    this.#lease = lease;
  }

  async read(): Promise<Buffer | undefined> {
    const stored = await readVersion(this.#access, this.#key, requestFailures.read);
    this.#current = { version: stored?.version ?? null, isVerified: false };
    return stored?.content;
  }

  /** @param content must differ from all earlier content */
  async write(content: Buffer): Promise<void> {
    if (await this.#tryWrite(content)) return;
    await this.requireLease().check(this.name);
    throw createModifiedError(this.name);
  }

  async delete(): Promise<void> {
    const lease = this.requireLease();
    const version = await this.#getVerifiedVersion();
    if (version === null) return lease.check(this.name);
    // Some servers ignore the condition of a deletion, and the client does not report an unmet one.
    await lease.check(this.name);
    await lease.track(this.name, () => this.#access.bucket.delete(this.#key, requestFailures.write, version));
    if ((await this.read()) === undefined) return;
    await lease.check(this.name);
    throw createModifiedError(this.name);
  }

  /** Rewrites the object. `change` must return different bytes with the same meaning. */
  async fence(change: (content: Buffer | undefined) => Buffer): Promise<void> {
    for (let attempt = 0; attempt < maxFenceAttempts; attempt++)
      if (await this.#tryWrite(change(await this.read()))) return;
    throw createModifiedError(this.name);
  }

  requireLease(): S3Lease {
    if (this.#lease === undefined) throw createFencedError(this.name);
    this.#lease.checkLocally(this.name);
    return this.#lease;
  }

  async #tryWrite(content: Buffer): Promise<boolean> {
    const lease = this.requireLease();
    const expected = await this.#getVerifiedVersion();
    const version = await lease.track(this.name, () =>
      writeVersion(this.#access, this.#key, content, expected, requestFailures.write),
    );
    if (version !== undefined) this.#current = { version, isVerified: true };
    return version !== undefined;
  }

  async #getVerifiedVersion(): Promise<string | null> {
    if (this.#current === undefined) await this.read();
    const { version, isVerified } = this.#current!;
    if (!isVerified) await this.requireLease().check(this.name);
    return version;
  }
}
