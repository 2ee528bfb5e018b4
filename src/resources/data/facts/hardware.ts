/** @module Parses the hardware facts of a host: processors, memory, disks, hypervisor and cloud provider. */

import type { PartialValues } from "../../framework/index.ts";
import type { FactsSettings } from "./schema.ts";
import { cloudPatterns } from "./schema.ts";
import { isName, nameOrEmpty } from "./shared/validate-facts.ts";

/**
 * Patterns that identify a hypervisor from DMI data on hosts without systemd-detect-virt(1). The keys match the names
 * that systemd-detect-virt prints.
 */
const hypervisorPatterns: Readonly<Record<string, RegExp>> = {
  kvm: /\|(?:KVM|OpenStack)/,
  qemu: /^QEMU\|/,
  vmware: /^VMware/,
  oracle: /\|VirtualBox\|/,
  xen: /^Xen\|/,
  microsoft: /^Microsoft Corporation\|Virtual Machine\|/,
};

/**
 * Parses the hardware facts from the output of `facts.sh`.
 *
 * @param getLines returns the output lines that have a given tag, without the tag
 */
export function parseHardwareFacts(
  getLines: (tag: string) => readonly string[],
): PartialValues<FactsSettings> {
  const count = (tag: string) => Number.parseInt(getLines(tag)[0] ?? "", 10) || 0;
  const [dmi = ""] = getLines("dmi");
  const [vendor = "", product = ""] = dmi.split("|");
  const matchDmi = (patterns: typeof cloudPatterns) =>
    Object.keys(patterns).find((name) => patterns[name]!.test(dmi)) ?? "";
  return {
    cpus: count("cpus") || 1,
    memory_mib: Math.floor(count("MemTotal") / 1024),
    swap_mib: Math.floor(count("SwapTotal") / 1024),
    disks: Object.fromEntries(
      getLines("disk")
        .map(parseDisk)
        .filter(([name]) => isName(name)),
    ),
    hardware: { vendor, product },
    virtualization: nameOrEmpty(getLines("virtualization")[0]) || matchDmi(hypervisorPatterns),
    cloud: matchDmi(cloudPatterns),
  };
}

/**
 * Parses a `disk` line into the device name and its properties. sysfs always reports sizes in 512-byte sectors,
 * regardless of the disk's sector size.
 */
function parseDisk(line: string): readonly [string, Disk] {
  const [name = "", sectors, rotational, removable, model = ""] = line.split("|");
  return [
    name,
    {
      size_mib: Math.floor(Number(sectors) / 2048) || 0,
      rotational: rotational === "1",
      removable: removable === "1",
      model,
    },
  ];
}

type Disk = {
  readonly size_mib: number;
  readonly rotational: boolean;
  readonly removable: boolean;
  readonly model: string;
};
