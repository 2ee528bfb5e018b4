/** @module Derives Ansible's `virtualization_type` and `virtualization_role`, which differ from systemd's names. */

import { type FactLines, type OptionalFacts, validName } from "./fact-lines.ts";

/** The hypervisors in Ansible's order of precedence. A pattern matches `VENDOR|PRODUCT|BIOS_VENDOR`. */
const hypervisors: readonly (readonly [type: string, pattern: RegExp])[] = [
  ["kvm", /\|(?:KVM|KVM Server|Bochs|AHV|CloudStack KVM Hypervisor)\|/],
  ["oVirt", /^oVirt\|/],
  ["VMware", /\|VMware[^|]*\|/],
  ["openstack", /\|OpenStack (?:Compute|Nova)\|/],
  ["xen", /\|Xen$/],
  ["virtualbox", /\|innotek GmbH$/],
  ["kvm", /\|(?:Amazon EC2|DigitalOcean|Hetzner|Linode)$/],
  ["kvm", /^(?:QEMU|Amazon EC2|DigitalOcean|Google|Scaleway|Nutanix)\|/],
  ["KubeVirt", /^KubeVirt\|/],
  ["VirtualPC", /^Microsoft Corporation\|/],
  ["parallels", /^Parallels Software International Inc\.\|/],
];

/** Returns no facts if the host is virtual in a way that these rules do not recognise. */
export function parseVirtualization(getLines: FactLines): OptionalFacts {
  const exists = (path: string) => getLines("exists").includes(path);
  const hasModule = (name: string) => exists(`/sys/module/${name}/initstate`);
  const result = (type: string | undefined, role = "guest") =>
    type === undefined ? {} : { virtualization_type: type, virtualization_role: role };
  const container = findContainer(getLines);
  if (container !== undefined) return result(validName(container));
  if (exists("/proc/vz")) return {};
  if (exists("/proc/xen")) return result("xen", getLines("xen").includes("control_d") ? "host" : "guest");
  const [vendor, product] = (getLines("dmi")[0] ?? "").split("|");
  const dmi = [vendor, product, getLines("bios_vendor")[0]].join("|");
  const hypervisor = hypervisors.find(([, pattern]) => pattern.test(dmi));
  if (hypervisor !== undefined) return result(hypervisor[0]);
  if (getLines("cpuinfo").some((line) => line.includes("QEMU Virtual CPU"))) return result("kvm");
  if (getLines("virtualization")[0] !== "none") return {};
  if (hasModule("kvm")) return result("kvm", "host");
  if (hasModule("vboxdrv")) return result("virtualbox", "host");
  if (hasModule("virtio")) return result("kvm");
  return exists("/dev/kvm") ? result("kvm", "host") : result("NA", "NA");
}

function findContainer(getLines: FactLines): string | undefined {
  const groups = getLines("cgroup").join("\n");
  if (/\/docker(?:\/|-[\da-f]+\.scope)/.test(groups)) return "docker";
  if (/\/lxc\/|\/machine\.slice\/machine-lxc/.test(groups)) return "lxc";
  if (groups.includes("/system.slice/containerd.service")) return "containerd";
  const [variable] = getLines("container_variable");
  if (variable) return /^(?:lxc|podman)/.exec(variable)?.[0] ?? "container";
  return getLines("container")[0] || (getLines("exists").includes("/.dockerenv") ? "docker" : undefined);
}
