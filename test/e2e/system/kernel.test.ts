/**
 * Tests kernel parameters in a real host's own network namespace. Kernel modules, SELinux and AppArmor are tested
 * against stubs.
 */

import { beforeAll, describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import { apparmorStub, moduleStub, selinuxStub } from "./kernel-stubs.ts";
import { setUpSystemTests } from "./system-fixture.ts";

describeLab("kernel settings", () => {
  const { lab, must, cat, install, settled, apply, again, problem, planText, applyText, removed, imported } =
    setUpSystemTests();
  beforeAll(async () => {
    await install("kmod apparmor");
    for (const standIn of [moduleStub, selinuxStub, apparmorStub]) await must(standIn);
  });
  labContractSuite(lab, import.meta.filename);

  test.each([
    ["sysctl", { name: "net.ipv4.ip_foward", value: "1" }, "net.ipv4.ip_forward"],
    ["sysctl", { name: "net.cor.somaxconn", value: "1" }, "net.core.somaxconn"],
    ["kernel_module", { name: "usb-storge" }, "usb_storage"],
    ["selinux", { boolean: "http_use_nfs", enabled: true }, "httpd_use_nfs"],
    ["apparmor_profile", { name: "lsb-release" }, "lsb_release"],
  ])("%s %j: the plan suggests the closest name", async (kind, settings, name) => {
    expect(await planText(kind, settings)).toMatch(new RegExp(`^error: .*Did you mean "${name}"`));
  });

  describe("sysctl", () => {
    test("ignores whitespace differences, removes duplicates and keeps unrelated invalid lines", async () => {
      await must(
        "printf 'no.such = 1\\nnet/ipv4/tcp_rmem=1 2 3\\n# note\\n-net.ipv4.tcp_rmem = 4 5 6' >/etc/sysctl.d/50-a.conf",
      );
      await settled("sysctl", { name: "net.ipv4.tcp_rmem", value: "4096  87380 600000", file: "50-a.conf" });
      expect(await cat("/proc/sys/net/ipv4/tcp_rmem")).toBe("4096\t87380\t600000\n");
      expect(await cat("/etc/sysctl.d/50-a.conf")).toBe(
        "no.such = 1\nnet.ipv4.tcp_rmem = 4096  87380 600000\n# note\n",
      );
      expect(await imported("sysctl", "net.ipv4.tcp_rmem:50-a.conf")).toMatchObject({
        value: "4096  87380 600000",
      });
    });

    test("does not persist a value that the kernel rejects", async () => {
      expect(await applyText("sysctl", { name: "net.ipv4.ip_default_ttl", value: "999" })).toContain(
        "Invalid argument",
      );
      await must("! grep -r default_ttl /etc/sysctl.d");
    });

    test("warns once when the kernel normalizes a value, and still detects drift", async () => {
      const ports = { name: "net.ipv4.ip_local_reserved_ports", value: "9002,9001,9000" };
      const applied = await apply("sysctl", ports);
      expect(problem(applied)).toContain("was set to 9002,9001,9000, but the kernel reports 9000-9002");
      expect(await again("sysctl", ports, applied)).toBe("none");
      await must(`sysctl -w ${ports.name}=9000`);
      expect(await again("sysctl", ports, applied)).toBe("update");
      await settled("sysctl", { ...ports, value: "" }, applied);
    });

    test("warns about a file that overrides the parameter at boot", async () => {
      await must("echo net.ipv4.tcp_sack=1 >>/etc/sysctl.conf");
      expect(await planText("sysctl", { name: "net.ipv4.tcp_sack", value: "0" })).toContain(
        "warning: /etc/sysctl.conf sets",
      );
    });

    test("sets several parameters concurrently, including missing, write-only and file-only ones", async () => {
      const all = [
        { name: "net.none.a", ignore_missing: true },
        { name: "net.ipv4.route.flush" },
        { name: "net.ipv4.tcp_fin_timeout", live: false },
      ];
      await Promise.all(all.map((one) => settled("sysctl", { ...one, value: "1", file: "many.conf" })));
      expect(await must("wc -l </etc/sysctl.d/many.conf; sysctl -n net.ipv4.tcp_fin_timeout")).toBe(
        "3\n60\n",
      );
    });
  });

  describe("kernel_module", () => {
    test("treats a built-in module as loaded and refuses to block it", async () => {
      await settled("kernel_module", { name: "unix" });
      expect(await planText("kernel_module", { name: "unix", state: "blocked" })).toContain(
        "it cannot be blocked",
      );
    });

    test("refuses to block a file system that the boot needs", async () => {
      const blocked = { name: "vfat", state: "blocked", live: false };
      await must("cp /etc/fstab /root/fstab; echo '/dev/sda1 /boot/efi vfat umask=0077 0 1' >>/etc/fstab");
      expect(await planText("kernel_module", { ...blocked, name: "fat" })).toContain("/boot/efi");
      expect(await planText("kernel_module", blocked)).toContain("/boot/efi");
      await must("sed -i s/umask=0077/nofail/ /etc/fstab");
      expect(await planText("kernel_module", blocked)).not.toContain("/boot/efi");
      await must("cp /root/fstab /etc/fstab");
    });

    test("reports parameters that need a module reload, and prevents a blocked module from loading", async () => {
      const name = "usb-storage";
      const loaded = await settled("kernel_module", { name });
      const changed = await apply("kernel_module", { name, options: { quirks: "a b" } }, loaded);
      expect(problem(changed)).toContain("the change to quirks takes effect when usb-storage is next loaded");
      expect(await imported("kernel_module", name)).toMatchObject({
        state: null,
        options: { quirks: "a b" },
      });
      await settled("kernel_module", { name, state: "blocked" }, changed);
      await must(
        "! modprobe usb_storage && ! [ -d /sys/module/usb_storage ] && ! grep -r usb /etc/modules-load.d",
      );
    });
  });

  describe("selinux", () => {
    test("persists a boolean that was set only in the running kernel", async () => {
      await must("setsebool -P httpd_use_nfs off; setsebool httpd_use_nfs on");
      await settled("selinux", { boolean: "httpd_use_nfs", enabled: true });
      expect(await cat("/var/lib/selinux/targeted/active/booleans.local")).toBe("httpd_use_nfs=1\n");
    });

    test("relabels files when their rule is added and when it is removed", async () => {
      await must("mkdir /srv/web.d");
      const rule = { files: "/srv/web\\.d(/.*)?", type: "httpd_sys_content_t" };
      const made = await settled("selinux", rule);
      expect(await imported("selinux", rule.files)).toMatchObject(rule);
      await removed("selinux", made);
      expect(await cat("/run/restorecon")).toBe("-R /srv/web.d\n".repeat(2));
    });

    test("disabling takes effect after a reboot, and re-enabling requires permissive mode first", async () => {
      expect(await planText("selinux", { mode: "disabled" })).toContain(
        "permissive until the host is rebooted",
      );
      const disabled = await settled("selinux", { mode: "disabled" });
      await must("rm /sys/fs/selinux/enforce");
      expect(await planText("selinux", { mode: "enforcing" })).toContain(
        'error: This step requires SELinux to be enabled. First apply mode = "permissive"',
      );
      await settled("selinux", { mode: "permissive" }, disabled);
      await must("grep -x SELINUX=permissive /etc/selinux/config && [ -f /.autorelabel ]");
    });
  });

  describe("apparmor_profile", () => {
    test("does not write an invalid policy, and unloads a renamed or removed profile", async () => {
      const profile = (name: string, rule = "") => ({
        name: "own",
        content: `profile ${name} {\n${rule}}\n`,
      });
      const made = await settled("apparmor_profile", profile("old"));
      expect(await applyText("apparmor_profile", profile("old", "/a r\n"), made)).toContain("syntax error");
      expect(await cat("/etc/apparmor.d/own")).toBe("profile old {\n}\n");
      const renamed = await settled("apparmor_profile", profile("new"), made);
      expect(await cat("/sys/kernel/security/apparmor/.remove")).toBe("old");
      await removed("apparmor_profile", renamed);
      expect(await cat("/sys/kernel/security/apparmor/.remove")).toBe("new");
    });

    test("does not edit or remove a profile file that belongs to a package", async () => {
      const made = await settled("apparmor_profile", {
        name: "lsb_release",
        mode: "complain",
        on_remove: "delete",
      });
      expect(await imported("apparmor_profile", "lsb_release")).toMatchObject({ mode: "complain" });
      await removed("apparmor_profile", made);
      await must(
        "! dpkg --verify apparmor | grep lsb_release && grep -x 'lsb_release (enforce)' /sys/kernel/security/apparmor/profiles",
      );
    });
  });
});
