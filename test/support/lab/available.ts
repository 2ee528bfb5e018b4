/** @module Checks whether this machine can run a lab. */
import { accessSync, constants } from "node:fs";
import { join } from "node:path";

/** Maps required programs to the Debian packages that provide them. */
type Programs = Readonly<Record<string, string>>;

const containerPrograms: Programs = {
  "systemd-nspawn": "systemd-container",
  debootstrap: "debootstrap",
  ip: "iproute2",
  ssh: "openssh-client",
  "ssh-keygen": "openssh-client",
  nsenter: "util-linux",
  flock: "util-linux",
  mount: "mount",
};

const vmPrograms: Programs = {
  "qemu-system-x86_64": "qemu-system-x86",
  "qemu-img": "qemu-utils",
  mmdebstrap: "mmdebstrap",
  mke2fs: "e2fsprogs",
  ssh: "openssh-client",
  "ssh-keygen": "openssh-client",
  flock: "util-linux",
};

function isInstalled(program: string): boolean {
  const directories = [...(process.env.PATH ?? "").split(":"), "/usr/sbin", "/sbin"];
  return directories.some((directory) => {
    try {
      accessSync(join(directory, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/** Returns the reason why this machine cannot run a lab, or undefined if it can. */
export function checkLabRequirements(): string | undefined {
  return checkRequirements(containerPrograms);
}

/** Returns the reason why this machine cannot run the lab's virtual machine, or undefined if it can. */
export function checkVmRequirements(): string | undefined {
  // The build runs programs of the image in a chroot.
  if (process.arch !== "x64") return `the virtual machine requires x64, but the CPU is ${process.arch}`;
  return checkRequirements(vmPrograms);
}

function checkRequirements(programs: Programs): string | undefined {
  if (process.platform !== "linux") return `the lab requires Linux, but the platform is ${process.platform}`;
  if (process.getuid?.() !== 0) return "the lab requires root privileges";
  const missing = Object.keys(programs).filter((program) => !isInstalled(program));
  if (missing.length === 0) return undefined;
  const packages = [...new Set(missing.map((program) => programs[program]))];
  return `the lab requires programs that are not installed: ${missing.join(", ")} (packages: ${packages.join(", ")})`;
}
