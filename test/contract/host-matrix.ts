/** @module The kinds that cannot work on a host profile. `docs/reference/hosts.md` publishes this list. */
import type { ProfileName } from "../support/lab/profiles.ts";

/** A kind that must fail with a clear error on a profile, instead of passing the contract suite. */
export interface UnsupportedKind {
  readonly profile: ProfileName;
  readonly type: string;
  /** The reason, as the documentation states it. */
  readonly reason: string;
  /** A part of the error's detail. */
  readonly error: string;
}

const withBusyBoxBlkid = {
  profile: "busybox",
  reason: "BusyBox's `blkid` cannot confirm that a device is blank. Install `blkid` from util-linux.",
  error: "blkid from util-linux is required",
} as const;

export const unsupportedKinds: readonly UnsupportedKind[] = [
  { ...withBusyBoxBlkid, type: "conn3x_filesystem" },
  { ...withBusyBoxBlkid, type: "conn3x_lvm" },
  {
    profile: "busybox",
    type: "conn3x_sshd",
    reason: "The step configures OpenSSH, and Dropbear does not read those settings.",
    error: "This step only configures OpenSSH",
  },
];
