/**
 * @module Starts and stops QEMU. A running machine has a directory for its disks and sockets, and is found through the
 * monitor socket in that directory, so no process ID is stored.
 */
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { must, until } from "../run.ts";
import { runMonitorCommand } from "./monitor.ts";

/** The Linux security module that the kernel boots with. AppArmor and SELinux exclude each other. */
export type SecurityModule = "apparmor" | "selinux";

/** The blank disks of 1 GiB, which the host has as `/dev/lab/NAME`. */
const blankDisks = ["a", "b", "c", "d"];

/** Describes a machine. It is stored as `vm.json` in the machine's directory. */
export interface VmRecord {
  readonly directory: string;
  /** The directory of the disk layer. */
  readonly disk: string;
  /** The port on 127.0.0.1 that is forwarded to the machine's SSH server. */
  readonly port: number;
}

/** A nested virtual machine can have `/dev/kvm` although its CPU cannot run guests, so the CPU flags decide. */
export function supportsKvm(): boolean {
  return /^flags\b.*\b(?:vmx|svm)\b/m.test(readFileSync("/proc/cpuinfo", "utf8"));
}

/** Returns the arguments that define the hardware. A snapshot can only be restored with the same arguments. */
export function hardwareArguments(disk: string, security: SecurityModule): readonly string[] {
  const kernelArguments = `root=LABEL=root ro console=ttyS0 quiet mitigations=off security=${security}`;
  return [
    // QEMU uses the first accelerator that works.
    ...(supportsKvm() ? ["-accel", "kvm"] : []),
    ...["-accel", "tcg,tb-size=512", "-cpu", "qemu64", "-m", "1024", "-nodefaults", "-display", "none"],
    ...["-kernel", join(disk, "vmlinuz"), "-initrd", join(disk, "initrd"), "-append", kernelArguments],
    ...["root", ...blankDisks].flatMap((name) => ["-device", `virtio-blk-pci,drive=${name},serial=${name}`]),
    ...["-device", "virtio-rng-pci", "-device", "virtio-net-pci,netdev=net,romfile="],
  ];
}

function findFreePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer().on("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}

/** Returns the path of the QMP socket of the machine in a directory. */
export function monitorSocket(directory: string): string {
  return join(directory, "monitor");
}

/**
 * Starts QEMU in the background with new disks in an existing directory. The machine has no access to any network.
 * @param snapshot the directory of the snapshot to restore. Without it, the machine boots.
 */
export async function startQemu(
  directory: string,
  disk: string,
  security: SecurityModule,
  snapshot?: string,
): Promise<VmRecord> {
  const image = (name: string) => join(directory, `${name}.qcow2`);
  const create = ["qemu-img", "create", "-q", "-f", "qcow2"] as const;
  const backing =
    snapshot === undefined
      ? ["-F", "raw", "-b", join(disk, "root.img")]
      : ["-F", "qcow2", "-b", join(snapshot, "root.qcow2")];
  await must([...create, ...backing, image("root")]);
  for (const name of blankDisks) await must([...create, image(name), "1G"]);
  const record: VmRecord = { directory, disk, port: await findFreePort() };
  await writeFile(join(directory, "vm.json"), JSON.stringify(record));
  await must([
    "qemu-system-x86_64",
    ...hardwareArguments(disk, security),
    ...["root", ...blankDisks].flatMap((name) => [
      "-drive",
      `file=${image(name)},format=qcow2,if=none,id=${name},cache=unsafe,discard=unmap`,
    ]),
    ...["-netdev", `user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:${record.port}-:22`],
    ...["-serial", `file:${join(directory, "console.log")}`],
    ...["-qmp", `unix:${monitorSocket(directory)},server=on,wait=off`],
    ...(snapshot === undefined ? [] : ["-incoming", `exec:cat ${join(snapshot, "memory")}`]),
    "-daemonize",
  ]);
  return record;
}

/** Ends the QEMU process of a directory like a power failure. It does nothing if none is running. */
export async function stopQemu(directory: string): Promise<void> {
  const socket = monitorSocket(directory);
  await runMonitorCommand(socket, "quit");
  await until("QEMU has exited", 60, async () => !(await runMonitorCommand(socket, "query-status")));
}
