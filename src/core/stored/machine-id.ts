/** @module Decides whether an instance is still on the machine on which it was applied. */

/** The hashes that identify a machine. A field is missing if the host does not have the file. */
export interface MachineId {
  /** The keyed hash of `/etc/machine-id`. */
  readonly id?: string;
  /** The hash of the public SSH host key, which tells apart the machines that were cloned from one image. */
  readonly hostKey?: string;
}

/**
 * Checks whether a host is a different machine than the recorded one. Hashes that either side lacks are not compared.
 *
 * @param comparesHostKey whether another host key indicates another machine. That is only true if the address has
 *   changed as well, because a machine can rotate its keys.
 */
export const isAnotherMachine = (
  before: MachineId | undefined,
  now: MachineId | undefined,
  comparesHostKey: boolean,
): boolean => differs(before?.id, now?.id) || (comparesHostKey && differs(before?.hostKey, now?.hostKey));

const differs = (before: string | undefined, now: string | undefined): boolean =>
  before !== undefined && now !== undefined && before !== now;
