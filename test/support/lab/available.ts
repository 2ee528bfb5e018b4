/** @module Checks whether this machine can run a lab. */
import { accessSync, constants } from "node:fs";
import { join } from "node:path";

/** The programs that a lab requires, each with the Debian package that provides it. */
const programs: Readonly<Record<string, string>> = {
  "systemd-nspawn": "systemd-container",
  debootstrap: "debootstrap",
  ip: "iproute2",
  ssh: "openssh-client",
  "ssh-keygen": "openssh-client",
  nsenter: "util-linux",
  flock: "util-linux",
  mount: "mount",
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
  if (process.platform !== "linux") return `the lab requires Linux, but the platform is ${process.platform}`;
  if (process.getuid?.() !== 0) return "the lab requires root privileges";
  const missing = Object.keys(programs).filter((program) => !isInstalled(program));
  if (missing.length === 0) return undefined;
  const packages = [...new Set(missing.map((program) => programs[program]))];
  return `the lab requires programs that are not installed: ${missing.join(", ")} (packages: ${packages.join(", ")})`;
}
