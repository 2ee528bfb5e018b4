/**
 * @module Attributes of `conn3x_facts`.
 */
import {
  bool,
  boolType,
  dynamic,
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

/**
 * Patterns that identify cloud providers, taken from the cloud-init documentation. They are matched against the DMI
 * vendor, product, asset tag and BIOS version, each followed by `|`.
 */
export const cloudPatterns: Readonly<Record<string, RegExp>> = {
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

const stableOptions = { computed: true, observed: true } as const;
const factOptions = { ...stableOptions, changeable: true } as const;

export type FactsSettings = typeof factsSettings;

export const factsSettings = {
  known_in_plan: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether changeable facts, such as `hostname`, `addresses` and `mounts`, are known in the first plan for a host, even in a direct run of OpenTofu or Terraform. It overrides `after_waits`. Conn3x enables it for a circuit that uses these facts in `for_each`. If one changes before the apply, the apply stops and you must run it again. Defaults to `false`.",
  }),
  after_waits: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether changeable facts are known only after apply if a `wait_for`, `reboot` or `hostname` that this resource depends on is pending on the host. Conn3x enables it automatically in modules and for a circuit with `depends_on`. See [when facts are gathered](language.md#when-facts-are-gathered). Defaults to `false`.",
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
      ...stableOptions,
      description:
        "The operating system. `name`, `version` and `codename` come from os-release(5) and are empty if that file does not define them. `family` is `debian`, `rhel`, `suse`, `alpine` or `arch`. For other distributions, `family` is the same as `name`. `major` is the first number of the version, or 0 if the version has no number.",
    },
  ),
  kernel: string({ ...factOptions, description: "The kernel release, as reported by `uname -r`." }),
  architecture: string({
    ...stableOptions,
    description: "The CPU architecture as reported by `uname -m`, such as `x86_64` or `aarch64`.",
  }),
  hostname: string({ ...factOptions, description: "The hostname that is configured on the host." }),
  fqdn: string({
    ...factOptions,
    description: "The fully qualified domain name, or the hostname if the host has no domain.",
  }),
  cpus: number({ ...stableOptions, description: "The number of online processors." }),
  memory_mib: number({ ...factOptions, description: "The total memory in MiB." }),
  swap_mib: number({ ...factOptions, description: "The total swap space in MiB." }),
  disks: ofType(
    mapOf(objectOf({ size_mib: numberType, rotational: boolType, removable: boolType, model: stringType })),
    {
      ...factOptions,
      description:
        "A map of whole disks, keyed by device name such as `sda` or `nvme0n1`. Each disk has the attributes `size_mib`, `rotational`, `removable` and `model`.",
    },
  ),
  hardware: ofType(objectOf({ vendor: stringType, product: stringType }), {
    ...stableOptions,
    description:
      "The machine's `vendor` and `product` as reported by DMI. Both are empty if DMI data is unavailable.",
  }),
  cloud: string({
    ...stableOptions,
    description: `The cloud provider, detected from DMI data without any network request. The value is one of ${Object.keys(
      cloudPatterns,
    )
      .map((name) => `\`${name}\``)
      .join(", ")}, or empty if no provider is detected.`,
  }),
  addresses: stringList({
    ...factOptions,
    description:
      "The host's IP addresses with global scope. IPv4 addresses are listed before IPv6 addresses, and each group is sorted.",
  }),
  interfaces: ofType(
    mapOf(objectOf({ mac: stringType, mtu: numberType, up: boolType, addresses: listOf(stringType) })),
    {
      ...factOptions,
      description:
        "A map of network interfaces, keyed by name. Each interface has the attributes `mac`, `mtu`, `up` and `addresses`. The addresses are in CIDR notation, such as `192.0.2.5/24`. The loopback interface and per-container interfaces are omitted.",
    },
  ),
  default_route: ofType(objectOf({ interface: stringType, gateway: stringType, address: stringType }), {
    ...factOptions,
    description:
      "The IPv4 default route, or the IPv6 default route if the host has no IPv4 one. It has the attributes `interface`, `gateway` and `address` (the host's own address on that route). All three are empty if the host has no default route.",
  }),
  dns: ofType(objectOf({ servers: listOf(stringType), search: listOf(stringType) }), {
    ...factOptions,
    description:
      "The DNS resolver configuration, with the name servers in `servers` and the search domains in `search`. If the host uses systemd-resolved, `servers` lists the upstream servers.",
  }),
  mounts: ofType(listOf(objectOf({ path: stringType, device: stringType, type: stringType })), {
    ...factOptions,
    description:
      "The mounted file systems that are backed by a device, each with its mount point (`path`), `device` and `type`. FUSE file systems mounted by non-root users are omitted.",
  }),
  virtualization: string({
    ...stableOptions,
    description:
      "The virtualization technology, such as `kvm`, `lxc`, `docker` or `none`. It is empty if unknown.",
  }),
  package_manager: string({
    ...stableOptions,
    description: "The package manager: `apt`, `dnf`, `yum`, `zypper`, `apk`, `pacman` or `none`.",
  }),
  init_system: string({
    ...stableOptions,
    description: "The init system: `systemd`, `openrc`, `sysv` or `none`.",
  }),
  machine_id: string({
    ...stableOptions,
    description: "The content of `/etc/machine-id`, or an empty string if that file does not exist.",
  }),
  selinux: string({
    ...factOptions,
    description: "The SELinux mode: `enforcing`, `permissive` or `disabled`.",
  }),
  timezone: string({
    ...factOptions,
    description: "The time zone, such as `Europe/Berlin`. It is empty if unknown.",
  }),
  logged_in_users: stringList({
    ...factOptions,
    volatile: true,
    description:
      "A sorted list of the users who have a terminal session, as reported by `who`. The value is unknown in the first plan for a host.",
  }),
  ssh_connection: ofType(objectOf({ client_address: stringType, server_port: numberType }), {
    ...factOptions,
    volatile: true,
    description:
      "The SSH connection that gathered the facts, as the host sees it. `client_address` is the address of the controller, or of the NAT gateway or jump host in between, and `server_port` is the port of sshd. Without SSH, the address is empty and the port is null. The value is unknown in the first plan for a host.",
  }),
  reboot_required: bool({ ...factOptions, description: "Whether the host reports that it needs a reboot." }),
  ansible: dynamic({
    ...factOptions,
    description:
      "An object with the common facts of Ansible's `setup` module, with the same names and values, such as `os_family`, `distribution_release` and `default_ipv4.address`. Jinja templates read it as `ansible_facts`. The facts of each interface are in `network_interfaces`. A fact is omitted if Conn3x cannot determine the value that Ansible would report.",
  }),
};
