/**
 * @module Derives all names of a lab from the checkout's path and the lab's name. This lets several labs run
 * concurrently, and lets the leftovers of a lab be found by name alone.
 */
import { hash } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { LabError } from "./run.ts";

export interface LabNames {
  /** The lab's ID of seven hexadecimal digits. It is part of the name of each kernel object. */
  readonly id: string;
  /** The lab's state directory, which is a separate tmpfs with mode 0700. */
  readonly directory: string;
  /** The path of the lock that is held while hosts are added or removed. */
  readonly lock: string;
  /** The path of the lock that is held while a test run uses the lab. */
  readonly runLock: string;
  readonly bridge: string;
  /** Name of the control group that holds all processes of all hosts. */
  readonly cgroup: string;
}

/** The parent directory of all labs on this machine. */
export const labsDirectory = "/run/conn3x-lab";

/** Derives the names of a lab. `name` distinguishes several labs in one checkout and may be empty. */
export function labNames(checkout: string, name: string): LabNames {
  const id = hash("sha256", `${checkout}\0${name}`).slice(0, 7);
  const directory = join(labsDirectory, id);
  return {
    id,
    directory,
    lock: `${directory}.lock`,
    runLock: `${directory}.run.lock`,
    bridge: `cx-${id}`,
    cgroup: `conn3x-lab-${id}`,
  };
}

/**
 * Returns a host's machine name for systemd-nspawn. It has at most 12 characters, because nspawn adds the prefix `vb-`
 * to name the controller's end of the veth pair, and interface names are limited to 15 characters (IFNAMSIZ).
 * @param index the host's number, from 1 to 240
 */
export function machineName(names: LabNames, index: number): string {
  return `c${names.id}-${index}`;
}

export function vethName(names: LabNames, index: number): string {
  return `vb-${machineName(names, index)}`;
}

/**
 * Returns the first three octets of a candidate /24 subnet in 10.0.0.0/8. If it is in use, increment `attempt` to try
 * another.
 */
export function subnetPrefix(names: LabNames, attempt: number): string {
  const digest = hash("sha256", `${names.id} ${attempt}`, "buffer");
  return `10.${64 + (digest.readUInt8(0) % 128)}.${digest.readUInt8(1)}`;
}

/**
 * Returns the root of the checkout that contains a directory, which is the nearest ancestor with Conn3x's
 * `package.json`.
 * @throws LabError if the directory is not inside a checkout
 */
export function checkoutDirectory(from: string = process.cwd()): string {
  for (let directory = realpathSync(from); ; directory = dirname(directory)) {
    const manifest = join(directory, "package.json");
    if (existsSync(manifest) && JSON.parse(readFileSync(manifest, "utf8")).name === "conn3x")
      return directory;
    if (directory === dirname(directory)) throw new LabError(`${from} is not inside a checkout of conn3x`);
  }
}
