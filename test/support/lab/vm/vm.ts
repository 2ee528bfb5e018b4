/** @module Starts, finds and removes the virtual machine of a lab. */
import { existsSync, readFileSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { cacheDirectory } from "../base.ts";
import type { LabNames } from "../names.ts";
import { LabError } from "../run.ts";
import type { Log } from "./cached-layer.ts";
import { ensureDisk } from "./disk.ts";
import { type SecurityModule, startQemu, stopQemu } from "./qemu.ts";
import { ensureSnapshot } from "./snapshot.ts";
import { type VmHost, vmHost } from "./vm-host.ts";

/** The machine's disks can grow larger than `/run`, where the lab keeps its other state. */
const vmDirectory = (names: LabNames): string => join(cacheDirectory(), `vm-running-${names.id}`);

/** Restores a clean, booted machine from its snapshot. It replaces the lab's previous machine, if there is one. */
export async function startVm(names: LabNames, security: SecurityModule, log: Log): Promise<VmHost> {
  await removeVm(names);
  const disk = await ensureDisk(log);
  const snapshot = await ensureSnapshot(disk, security, log);
  const directory = vmDirectory(names);
  await mkdir(directory, { mode: 0o700 });
  const host = vmHost(await startQemu(directory, disk, security, snapshot));
  await host.ready();
  // The clock continues from the time of the snapshot.
  await host.must(`date -s @${Math.round(Date.now() / 1000)}`);
  return host;
}

/** Returns the running machine of a lab. Throws a LabError if the lab has none. */
export function attachVm(names: LabNames): VmHost {
  const file = join(vmDirectory(names), "vm.json");
  if (!existsSync(file))
    throw new LabError("no virtual machine is running. Start one with `npm run lab -- vm up`.");
  return vmHost(JSON.parse(readFileSync(file, "utf8")));
}

/** Stops the machine of a lab and deletes its disks. The cached layers are kept. */
export async function removeVm(names: LabNames): Promise<void> {
  await stopQemu(vmDirectory(names));
  await rm(vmDirectory(names), { recursive: true, force: true });
}
