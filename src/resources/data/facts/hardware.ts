/** @module Parses the hardware facts of a host: processors, memory, disks, hypervisor and cloud provider. */

import type { PartialValues } from "../../framework/index.ts";
import type { FactsSettings } from "./schema.ts";
import { clouds } from "./schema.ts";
import { isName, nameOrEmpty } from "./syntax.ts";

/**
 * Patterns that identify a hypervisor from DMI data on hosts without systemd-detect-virt(1). The keys are the names
 * that this tool uses.
 */
const hypervisors: Readonly<Record<string, RegExp>> = {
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
export function hardwareFacts(reported: (word: string) => readonly string[]): PartialValues<FactsSettings> {
  const count = (word: string) => Number.parseInt(reported(word)[0] ?? "", 10) || 0;
  const [dmi = ""] = reported("dmi");
  const [vendor = "", product = ""] = dmi.split("|");
  const marked = (marks: typeof clouds) => Object.keys(marks).find((name) => marks[name]!.test(dmi)) ?? "";
  return {
    cpus: count("cpus") || 1,
    memory_mib: Math.floor(count("MemTotal") / 1024),
    swap_mib: Math.floor(count("SwapTotal") / 1024),
    disks: Object.fromEntries(
      reported("disk")
        .map(disk)
        .filter(([name]) => isName(name)),
    ),
    hardware: { vendor, product },
    virtualization: nameOrEmpty(reported("virtualization")[0]) || marked(hypervisors),
    cloud: marked(clouds),
  };
}

/**
 * Parses a `disk` line into the device name and its properties. sysfs always reports sizes in 512-byte sectors,
 * regardless of the disk's sector size.
 */
function disk(line: string): readonly [string, Disk] {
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
