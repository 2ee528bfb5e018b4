/**
 * @module Attributes of `conn3x_facts`.
 */
import {
  bool,
  boolType,
  listOf,
  mapOf,
  number,
  numberType,
  objectOf,
  ofType,
  string,
  stringList,
  stringType,
} from "../../framework/index.ts";

/** By vendor, product, asset tag and BIOS version, each followed by a `|`: the marks that cloud-init's documentation names. */
export const clouds: Readonly<Record<string, RegExp>> = {
  aws: /^Amazon EC2\||\.amazon\|$/,
  azure: /\|7783-7084-3265-9085-8269-3286-77\|/,
  gcp: /\|Google Compute Engine\|/,
  oracle: /\|OracleCloud\.com\|/,
  alibaba: /^Alibaba Cloud\|/,
  digitalocean: /^DigitalOcean\|/,
  hetzner: /^Hetzner\|/,
  linode: /^(?:Linode|Akamai)\|/,
  scaleway: /^Scaleway\|/,
  vultr: /^Vultr\|/,
  openstack: /\|OpenStack (?:Nova|Compute)\|/,
};

const fact = { computed: true, observed: true } as const;

export type FactsSettings = typeof factsSettings;

export const factsSettings = {
  known_in_plan: bool({
    optional: true,
    hostEffect: false,
    description:
      "For OpenTofu and Terraform without `conn3x`: whether a host's first plan also knows the facts that steps can change, such as `hostname`, `addresses` and `mounts`. A `for_each` needs that, and circuits set it where one uses facts. If one of them then changes before it is recorded, the apply stops and has to be repeated. Default false.",
  }),
  os: ofType(
    objectOf({
      family: stringType,
      name: stringType,
      version: stringType,
      major: numberType,
      codename: stringType,
    }),
    {
      ...fact,
      description:
        "Operating system: `family` (`debian`, `rhel`, `suse`, `alpine`, `arch`, or the name), `name`, `version` and `codename` as in os-release(5), empty if it has none; `major` is the first number of the version, or 0.",
    },
  ),
  kernel: string({ ...fact, description: "Release of the kernel, as of `uname -r`." }),
  architecture: string({ ...fact, description: "Architecture, as of `uname -m`: `x86_64`, `aarch64`." }),
  hostname: string({ ...fact, description: "The host's own name." }),
  fqdn: string({ ...fact, description: "The host's name with its domain, if it has one." }),
  cpus: number({ ...fact, description: "Number of processors in use." }),
  memory_mib: number({ ...fact, description: "Memory, in MiB." }),
  swap_mib: number({ ...fact, description: "Swap space, in MiB." }),
  disks: ofType(
    mapOf(objectOf({ size_mib: numberType, rotational: boolType, removable: boolType, model: stringType })),
    {
      ...fact,
      description: "Whole disks by name (`sda`, `nvme0n1`): `size_mib`, `rotational`, `removable`, `model`.",
    },
  ),
  hardware: ofType(objectOf({ vendor: stringType, product: stringType }), {
    ...fact,
    description: "`vendor` and `product` of the machine, from DMI; empty without that.",
  }),
  cloud: string({
    ...fact,
    description: `Who runs the machine, from DMI and without a request on the network: ${Object.keys(clouds)
      .map((name) => `\`${name}\``)
      .join(", ")}; else empty.`,
  }),
  addresses: stringList({
    ...fact,
    description: "IP addresses that other machines can reach: IPv4, then IPv6, each sorted.",
  }),
  interfaces: ofType(
    mapOf(objectOf({ mac: stringType, mtu: numberType, up: boolType, addresses: listOf(stringType) })),
    {
      ...fact,
      description:
        "Network interfaces by name, without the loopback and those of single containers: `mac`, `mtu`, `up`, and `addresses` such as `10.0.1.5/24`.",
    },
  ),
  default_route: ofType(objectOf({ interface: stringType, gateway: stringType, address: stringType }), {
    ...fact,
    description:
      "The default route of IPv4, else of IPv6: `interface`, `gateway`, and the host's own `address` on it; all empty without one.",
  }),
  dns: ofType(objectOf({ servers: listOf(stringType), search: listOf(stringType) }), {
    ...fact,
    description: "Name `servers` (behind systemd-resolved, those that it asks) and `search` domains.",
  }),
  mounts: ofType(listOf(objectOf({ path: stringType, device: stringType, type: stringType })), {
    ...fact,
    description:
      "Mounted file systems on devices: mount point, device and type. FUSE mounts of other users than root are left out.",
  }),
  virtualization: string({
    ...fact,
    description: "Virtualization: `kvm`, `lxc`, `docker`, …, `none`; empty if unknown.",
  }),
  package_manager: string({
    ...fact,
    description: "`apt`, `dnf`, `yum`, `zypper`, `apk`, `pacman` or `none`.",
  }),
  init_system: string({ ...fact, description: "`systemd`, `openrc`, `sysv` or `none`." }),
  machine_id: string({ ...fact, description: "Content of `/etc/machine-id`; empty if there is none." }),
  selinux: string({ ...fact, description: "`enforcing`, `permissive` or `disabled`." }),
  timezone: string({ ...fact, description: "Its time zone, such as `Europe/Berlin`; empty if unknown." }),
  logged_in_users: stringList({
    ...fact,
    volatile: true,
    description: "Users with a terminal, as of `who`; sorted. Not known in a host's first plan.",
  }),
  reboot_required: bool({ ...fact, description: "Whether the host reports that it needs a reboot." }),
};
