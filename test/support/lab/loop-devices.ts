/**
 * @module Block devices for a lab host, which cannot attach loop devices itself.
 */
import { execFileSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { LabHost } from "./host.ts";

/**
 * Attaches a blank, sparse device to the host as `/dev/lab/NAME`. The kernel frees the device once it is released and
 * unmounted, even if this process is killed.
 * @returns a function that releases the device
 */
export async function attachDevice(host: LabHost, name: string, size: string): Promise<() => void> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-loop-"));
  execFileSync("truncate", ["-s", size, join(directory, name)]);
  const device = execFileSync("losetup", ["--find", "--show", join(directory, name)], {
    encoding: "utf8",
  }).trim();
  const descriptor = openSync(device, "r");
  // Detaching a device that is open takes effect when it is closed.
  execFileSync("losetup", ["--detach", device]);
  rmSync(directory, { recursive: true });
  const numbers = readFileSync(`/sys/block/${basename(device)}/dev`, "utf8")
    .trim()
    .replace(":", " ");
  await host.must(
    `mknod -m 600 ${device} b ${numbers} && mkdir -p /dev/lab && ln -s ${device} /dev/lab/${name}`,
  );
  return () => closeSync(descriptor);
}
