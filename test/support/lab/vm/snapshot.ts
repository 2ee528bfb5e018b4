/** @module The third layer of the virtual machine: its memory and root disk after a complete boot. */
import { join } from "node:path";
import { LabError, must, until } from "../run.ts";
import { ensureLayer, type Log } from "./cached-layer.ts";
import { runMonitorCommand } from "./monitor.ts";
import { hardwareArguments, monitorSocket, type SecurityModule, startQemu, stopQemu } from "./qemu.ts";
import { vmHost } from "./vm-host.ts";

/** Returns the directory with `memory` and `root.qcow2`. If it is not cached, the machine is booted and saved first. */
export async function ensureSnapshot(disk: string, security: SecurityModule, log: Log): Promise<string> {
  const qemu = await must(["qemu-system-x86_64", "--version"]);
  const build = async (directory: string): Promise<void> => {
    const host = vmHost(await startQemu(directory, disk, security));
    try {
      await host.ready();
      await host.disconnect();
      await saveMemory(directory);
    } finally {
      await stopQemu(directory);
    }
  };
  const definition = { qemu, hardware: hardwareArguments(disk, security) };
  return ensureLayer({ name: security, definition, build }, log);
}

/** Migrates the machine to a file. QEMU then leaves the machine paused, so its disk matches the file. */
async function saveMemory(directory: string): Promise<void> {
  const socket = monitorSocket(directory);
  await runMonitorCommand(socket, "migrate-set-parameters", { "max-bandwidth": 2 ** 32 });
  await runMonitorCommand(socket, "migrate", { uri: `exec:cat >${join(directory, "memory")}` });
  await until("QEMU has saved the memory", 300, async () => {
    const status = (await runMonitorCommand(socket, "query-migrate"))?.status ?? "failed";
    if (status === "failed") throw new LabError(`QEMU failed to save the memory in ${directory}`);
    return status === "completed";
  });
}
