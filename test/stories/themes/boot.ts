/** @module The themes whose steps configure the next boot, reboot the host, or manage disks. */
import { optional, paths, type Theme } from "./theme.ts";

const profile = (path: string): string => `profile story {\n  ${path} r,\n}\n`;

/** A container shares the kernel of the test machine, so these steps only write files. `test/vm` covers the kernel. */
const kernel: Theme = {
  name: "kernel",
  packages: "apparmor kmod",
  templates: [
    [
      "kernel_module",
      {
        name: ["dummy", "br_netfilter"],
        state: optional("blocked", "on_demand"),
        options: optional({ a: "1" }, { a: "2", b: "1" }),
        live: [false],
      },
    ],
    [
      "apparmor_profile",
      {
        name: ["story"],
        content: [profile("/a"), profile("/b")],
        mode: optional("complain", "disabled"),
        live: [false],
      },
    ],
    ["swap", { path: paths("swap1", "swap2"), size: ["1M", "2M"], priority: optional(5), active: [false] }],
  ],
  manualChanges: ["rm -f /etc/modprobe.d/*dummy*", "rm -f swap1", "echo '# mine' >>/etc/fstab"],
};

/** The plan that follows a reboot shows whether the other steps are still in effect (G2). */
const reboot: Theme = {
  name: "reboot",
  packages: "nftables",
  probe: `echo boot "$(cat /proc/sys/kernel/random/boot_id)"; nft -s list ruleset | sed 's/^/nft /'
systemctl show -p Id,ActiveState,UnitFileState lab-web | awk -v RS= '{ $1 = $1; sub(/^Id=/, "unit:"); print }'
awk '$2 ~ /story/ { print "mount:" $2, $3, $4 }' /proc/mounts`,
  templates: [
    ["reboot", { triggers: [{ version: "1" }, { version: "2" }] }],
    ["service", { name: ["lab-web"], running: [true], enabled: [true] }],
    ["mount", { path: paths("m1", "m2"), source: ["tmpfs"], type: ["tmpfs"] }],
    ["firewall_rule", { port: ["80", "443"], action: ["deny"] }],
  ],
  manualChanges: ["umount m1", "systemctl disable lab-web"],
};

/** The volumes are never activated, because the device mapper belongs to the test machine. */
const volumes: Theme = {
  name: "volumes",
  packages: "lvm2",
  disks: ["a", "b"],
  prepare: String.raw`printf '%s=0\n' global/activation global/use_aio backup/backup backup/archive >/etc/lvm/lvm.conf`,
  restore: "wipefs -af /dev/lab/*",
  probe: `vgs --noheadings --separator ' ' -o vg_name,pv_name | sed 's/^ */lvm:/'
lvs --noheadings --separator ' ' -o vg_name,lv_name,lv_size | sed 's/^ */lvm:/'`,
  templates: [
    [
      "lvm",
      {
        name: ["one"],
        devices: [["/dev/lab/a"], ["/dev/lab/a", "/dev/lab/b"]],
        volumes: [{ x: "8M" }, { x: "12M" }, { x: "8M", y: "4M" }],
        lvcreate_options: [["-Zn"]],
        on_remove: optional("delete"),
      },
    ],
    [
      "lvm",
      { name: ["two"], devices: [["/dev/lab/b"]], volumes: [{ x: "8M" }], lvcreate_options: [["-Zn"]] },
    ],
  ],
  manualChanges: ["lvremove -y one/x", "lvcreate -Zn -L4M -n mine one"],
};

/** The themes for the kinds that normally need a kernel of their own. */
export const bootThemes: readonly Theme[] = [kernel, reboot, volumes];
