/** Tests that declared values are in effect after a real boot, and that the host still boots after their removal. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createCircuitFixture } from "../e2e/circuit-fixture.ts";
import { describeVm, reserveVm } from "../support/lab/vm/for-tests.ts";

const step = (name: string, kind: string, ...settings: readonly string[]): string =>
  `step "${name}" {\n${kind} {\n${settings.join("\n")}\n}\n}\n`;

const erase = 'on_remove = "delete"';
const container = `{ image = "localhost/web:1", networks = ["backend"], volumes = ["uploads:/data"] }`;
const firewall = (settings = "") =>
  `module "firewall" {\nsource = "conn3x//firewall"\non_remove = "delete"\n${settings}\n}\n`;

/** Like the profile of current distributions, this one lets wg-quick start only the programs that it needs itself. */
const wgQuickProfile = `profile wg-quick /usr/bin/wg-quick flags=(attach_disconnected) {
capability, network, unix, signal, /{,**} rwm, /usr/bin/{readlink,stat,sort} ix, /usr/bin/{wg,ip} ux,
}\n`;
const peerKey = "cHVibGljLWtleS1vZi1hbi1vbGQtaW50ZXJmYWNlISA=";

const steps = [
  step("volumes", "lvm", 'name = "data"', 'devices = ["/dev/lab/a"]', 'volumes = { files = "320M" }', erase),
  step("format", "filesystem", 'device = "/dev/data/files"', 'type = "xfs"', erase),
  step(
    "files",
    "mount",
    'path = "/srv/files"',
    'source = "/dev/data/files"',
    'type = "xfs"',
    'options = ["noexec"]',
  ),
  step("swap_disk", "swap", 'path = "/dev/lab/b"', "priority = 7"),
  step("swap_file", "swap", 'path = "/srv/files/swap"', 'size = "8M"', "priority = 3"),
  step("conntrack", "kernel_module", 'name = "nf_conntrack"', 'options = { acct = "1" }'),
  step("blocked", "kernel_module", 'name = "nbd"', 'state = "blocked"'),
  step("limit", "sysctl", 'name = "net.netfilter.nf_conntrack_max"', 'value = "12345"'),
  step("confine", "apparmor_profile", 'name = "reader"', 'content = "profile reader {\\n/usr/** rm,\\n}\\n"'),
  step("confine_wg", "apparmor_profile", 'name = "wg-quick"', `content = ${JSON.stringify(wgQuickProfile)}`),
  `module "mesh" {
source = "conn3x//wireguard"
address = "10.8.0.1/24"
peers = { laptop = { public_key = "${peerKey}", address = "10.8.0.2" } }
}\n`,
  `module "containers" {
source = "conn3x//container_host"
networks = { backend = {} }
containers = { one = ${container}, two = ${container} }
}\n`,
].join("");

const resolvesName =
  "podman exec one /bin/busybox timeout 20 /bin/busybox nc two 80 -e /bin/busybox true; echo $?";

/** Maps scripts to their output on a host where the steps are in effect. */
const effects = {
  "findmnt -no SOURCE,FSTYPE -O noexec /srv/files": "/dev/mapper/data-files xfs",
  "swapon --noheadings --show=TYPE,PRIO | sort | xargs": "file 3 partition 7",
  "cat /sys/module/nf_conntrack/parameters/acct": "Y",
  "modprobe nbd || echo blocked": "blocked",
  "sysctl -n net.netfilter.nf_conntrack_max": "12345",
  "aa-exec -p reader -- busybox cat /etc/hostname 2>&1 | grep -o denied": "denied",
  "grep wg-quick /sys/kernel/security/apparmor/profiles": "wg-quick (enforce)",
  "systemctl reload wg-quick@wg0 && wg show wg0 peers": peerKey,
  "nft list table inet conn3x | grep -c 'drop$'": "1",
  [resolvesName]: "0",
  "systemctl is-system-running": "running",
};

describeVm("a real boot", () => {
  const vm = reserveVm();

  test("keeps every declared value", async () => {
    const [host] = vm.hosts;
    const output = async (script: string) => (await host.exec(script)).stdout.trim();
    async function expectEffects(): Promise<void> {
      for (const [script, expected] of Object.entries(effects))
        expect.soft(await output(script), script).toBe(expected);
    }
    const serve = 'CMD ["/bin/busybox", "sh", "-c", "trap exit TERM; /bin/busybox httpd -f & wait"]';
    await host.must(`podman import -c '${serve}' /srv/lab/busybox.tar localhost/web:1`);
    const withoutDns = firewall();
    const withDns = firewall('container_subnets = ["10.89.0.0/16"]');
    const { run, directory } = createCircuitFixture(vm, steps + withoutDns);
    await run("apply -auto-approve");
    expect.soft(await output(resolvesName)).not.toBe("0");

    const file = join(directory, "main.circuit.hcl");
    const reboot = step("boot", "reboot", "timeout = 900");
    writeFileSync(file, readFileSync(file, "utf8").replace(withoutDns, withDns + reboot));
    const firstBoot = await host.bootId();
    await run("apply -auto-approve");
    await host.ready();
    expect(await host.bootId()).not.toBe(firstBoot);
    await expectEffects();
    await run("plan -detailed-exitcode");

    await run("destroy -auto-approve");
  });

  // A reboot is slow under emulation, so this one also checks the destroy of the previous test.
  test("succeeds after a destroy, and after line steps have tried to break fstab and sshd", async () => {
    const [host] = vm.hosts;
    for (const [path, line] of [
      ["/etc/fstab", "/dev/missing /srv/data ext4 defaults 0 2"],
      ["/etc/fstab", "UUID=00000000-0000-4000-8000-000000000000 /srv/data ext4 defaults 0 2"],
      ["/etc/ssh/sshd_config", "NoSuchOption yes"],
    ]) {
      // An earlier command could resolve the problem, so the plan only warns and the apply must protect the host.
      const breaking = step("break", "line", `path = "${path}"`, `line = "${line}"`);
      const { run } = createCircuitFixture(vm, step("first", "command", 'run = "true"') + breaking);
      expect(await run("apply -auto-approve", 1)).toContain("The change was rolled back.");
    }
    await host.reboot();
    const { stdout } = await host.exec(
      "systemctl is-system-running; systemctl is-active ssh; cat /etc/fstab; swapon; lvs; podman ps -aq",
    );
    expect(stdout.trim()).toBe("running\nactive\nLABEL=root / ext4 errors=remount-ro 0 1");
  });
});
