/** @module Opens the {@link FleetStorage} of a configuration in its `pg` or `s3` backend. */
import { setTimeout as delay } from "node:timers/promises";
import { BackendError } from "../../engine/state/state-backend.ts";
import { getShardWorkspace } from "../shard.ts";
import { openShardDriver } from "./drivers/load-shard-driver.ts";
import type { ShardDriver } from "./drivers/shard-driver.ts";
import type { FleetStorage, LeaseRequest, ObjectStore, ShardLease } from "./fleet-storage.ts";
import { LeaseTimer } from "./lease-timer.ts";

/** The time in milliseconds after which a lease expires unless it is renewed. */
const defaultLeaseDuration = 30_000;

/** The longest delay between two attempts to take a lease, in milliseconds. */
const maxRetryInterval = 500;

/**
 * Opens the storage with the backend settings and the encryption of the current directory and environment. The storage
 * does not depend on the current directory afterwards, and writes no local files. The caller must close it.
 *
 * @param leaseDuration in milliseconds
 * @throws BackendError if the backend is not `pg` or `s3`, is not initialised, has invalid settings, or is not allowed
 */
export async function openFleetStorage(
  project: Parameters<typeof openShardDriver>[0],
  workspace: string,
  leaseDuration = defaultLeaseDuration,
): Promise<FleetStorage> {
  const getStateWorkspace = (shard: string): string => getShardWorkspace(workspace, checkShardId(shard));
  const driver = await openShardDriver(project, { workspace, getStateWorkspace });
  const timers = new Set<LeaseTimer>();
  const closing = new AbortController();

  async function acquireLease(shard: string, request: LeaseRequest): Promise<ShardLease> {
    const timer = new LeaseTimer(shard, leaseDuration, request.outlivesExpiry);
    const claim = { ...request, duration: leaseDuration, onTakeover: () => timer.abort() };
    const granted = await waitForLease(driver, shard, claim, closing.signal);
    timer.start(granted.start, granted.renew);
    timers.add(timer);
    let release: Promise<void> | undefined;
    return {
      token: granted.token,
      scope: granted.scope,
      backend: granted.state,
      lost: timer.lost,
      renew: () => timer.renewNow(granted.renew),
      release(reservation) {
        timers.delete(timer);
        release ??= timer
          .stop()
          .then(() => granted.release(reservation))
          .catch((error: unknown) => {
            release = undefined;
            throw error;
          });
        return release;
      },
    };
  }

  return {
    name: driver.name,
    workspace,
    objects: createObjectStore(driver),
    openState: driver.openState,
    acquireLease,
    releaseReservations: async (run, shard) => [...(await driver.releaseReservations(run, shard))].sort(),
    async close() {
      closing.abort();
      for (const timer of timers) timer.abort("is no longer renewed, because the storage was closed.");
      await driver.close();
    },
    [Symbol.asyncDispose](this: FleetStorage) {
      return this.close();
    },
  };
}

async function waitForLease(
  driver: ShardDriver,
  shard: string,
  claim: LeaseRequest & Parameters<ShardDriver["tryAcquire"]>[1],
  closed: AbortSignal,
) {
  const start = performance.now();
  for (;;) {
    if (claim.signal?.aborted || closed.aborted)
      throw new BackendError(
        "state-lock-failed",
        "Failed to lock state",
        `The wait for the shard "${shard}" of ${driver.name} was interrupted.`,
      );
    const attempt = await driver.tryAcquire(shard, claim);
    if (attempt.kind === "granted") return attempt;
    if (attempt.kind === "unreserved")
      throw new BackendError(
        "shard-reservation-lost",
        "Lost the reservation of a shard",
        `Run ${claim.run} no longer has the reservation of the shard "${shard}" in ${driver.name}. It was released, for example with "conn3x force-unlock", so another run may have changed the shard. Start a new run.`,
      );
    if (attempt.kind === "locked") {
      // An ordinary run holds the state lock for a moment before it finds the reservation. That must not fail this run.
      const timeout = Math.max(claim.lockTimeout, attempt.isReserved ? claim.duration : 0);
      const { code, summary, detail } = attempt.conflict;
      if (performance.now() - start >= timeout) throw new BackendError(code, summary, detail);
    }
    const interval = Math.min(maxRetryInterval, claim.duration / 10);
    await delay(interval, undefined, { signal: claim.signal }).catch(() => undefined);
  }
}

function createObjectStore({ objects }: ShardDriver): ObjectStore {
  return {
    async read(key) {
      const stored = await objects.read(checkKey(key));
      return stored && { text: stored.content, version: stored.version };
    },
    write: async (key, text, expected) => (await objects.write(checkKey(key), text, expected)) !== undefined,
    list: (prefix) => objects.list(prefix),
    async remove(keys) {
      if (keys.length > 0) await objects.remove(keys.map(checkKey));
    },
  };
}

/** Keys and shard IDs become parts of URLs, in which a segment such as `..` would address another object. */
const isValidSegment = (segment: string): boolean => /^(?!\.\.?$)[\w.-]+$/.test(segment);

function checkKey(key: string): string {
  if (key.split("/").every(isValidSegment)) return key;
  throw createNameError("the key of an object", key);
}

function checkShardId(shard: string): string {
  if (isValidSegment(shard)) return shard;
  throw createNameError("the ID of a shard", shard);
}

const createNameError = (role: string, name: string): BackendError =>
  new BackendError(
    "invalid-fleet-storage-name",
    "Invalid name for fleet data",
    `${JSON.stringify(name)} cannot be ${role}. A name consists of letters, digits and the characters - _ and ., and cannot be "." or "..".`,
  );
