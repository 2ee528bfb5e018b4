/** Tests kernel modules and AppArmor profiles on a real kernel. */
import { describe, expect, test } from "vitest";
import { defineDiagnosticCases } from "../e2e/diagnostics/diagnostic-cases.ts";
import { labContractSuite } from "../e2e/lab-contract.ts";
import { setUpSystemTestsOn } from "../e2e/system/system-fixture.ts";
import { describeVm, reserveVm } from "../support/lab/vm/for-tests.ts";

describeVm("kernel", () => {
  const { lab, must, cat, settled, driver, apply, again, problem, planText, applyText, removed, imported } =
    setUpSystemTestsOn(reserveVm());

  describe("diagnostic codes", () => {
    const triggers = defineDiagnosticCases(lab);

    triggers("kernel_module", "unknown-kernel-module", {
      settings: 'name = "nf-conntrak"',
      detail: 'Did you mean "nf_conntrack"',
    });
    triggers("kernel_module", "kernel-module-built-in", {
      settings: 'name = "tcp_cubic"; options = { beta = "700" }',
      detail: "tcp_cubic is built into the running kernel",
    });
    triggers("kernel_module", "kernel-module-overridden", {
      setUp: "echo blacklist tcp_bbr >/etc/modprobe.d/vendor.conf",
      settings: 'name = "tcp_bbr"',
      detail: "prevents tcp_bbr from being loaded at boot",
      cleanUp: "rm /etc/modprobe.d/vendor.conf",
    });
    triggers("kernel_module", "kernel-module-required-at-boot", {
      setUp: "echo '/dev/sda1 /boot/efi vfat defaults 0 1' >>/etc/fstab",
      settings: 'name = "vfat"; state = "blocked"',
      detail: 'required to mount "/boot/efi"',
      cleanUp: "sed -i '$d' /etc/fstab",
    });
    triggers("apparmor_profile", "unknown-apparmor-profile", {
      settings: 'name = "lsb-release"',
      detail: 'Did you mean "lsb_release"',
    });
    triggers("apparmor_profile", "apparmor-profile-not-enforceable", {
      settings: 'name = "app"; content = "profile app flags=(complain) {\\n}\\n"; mode = "enforce"',
      detail: 'the policy sets the "complain" flag',
    });
  });

  describe("kernel_module", () => {
    test("the plan suggests the closest name", async () => {
      expect(await planText("kernel_module", { name: "nf-conntrak" })).toMatch(
        /^error: .*Did you mean "nf_conntrack"/,
      );
    });

    test.each([
      ["acct", "1", "0", "Y"],
      ["hashsize", "1000", "4096", "1024"],
    ])("reverts a change to the parameter %s in the kernel", async (key, value, byHand, reported) => {
      const settings = { name: "nf_conntrack", options: { [key]: value } };
      const file = `/sys/module/nf_conntrack/parameters/${key}`;
      const made = await settled("kernel_module", settings);
      await must(`echo ${byHand} >${file}`);
      expect(await again("kernel_module", settings, made)).toBe("update");
      await removed("kernel_module", await settled("kernel_module", settings, made));
      expect(await must(`cat ${file}`)).toBe(`${reported}\n`);
    });

    test.each([
      ["a.conf", "blacklist tcp-bbr", {}],
      ["a.conf", "install tcp_bbr /bin/true", {}],
      ["a.conf", "install tcp_bbr modprobe -i tcp_bbr", { state: "blocked" }],
      ["zzz.conf", "options tcp_bbr a=2", { options: { a: "1" } }],
    ])("names %s if it overrides the step with %s", async (file, line, settings) => {
      await must(`echo '${line}' >/etc/modprobe.d/${file}`);
      const text = await planText("kernel_module", { name: "tcp_bbr", ...settings });
      await must(`rm /etc/modprobe.d/${file}`);
      expect(text).toContain(`warning: /etc/modprobe.d/${file}`);
    });

    test("names a file that starts to block the module after the apply", async () => {
      const made = await settled("kernel_module", { name: "loop" });
      await must("echo blacklist loop >/etc/modprobe.d/loop.conf");
      expect((await driver("kernel_module").read(made)).diagnostics).toMatchObject([
        { code: "kernel-module-overridden" },
      ]);
    });

    test("treats a built-in module as loaded and refuses to block it", async () => {
      await settled("kernel_module", { name: "tcp_cubic" });
      expect(await planText("kernel_module", { name: "tcp_cubic", state: "blocked" })).toContain(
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
      const name = "nbd";
      const loaded = await settled("kernel_module", { name, options: { nbds_max: "1" } });
      const changed = await apply("kernel_module", { name, options: { nbds_max: "2" } }, loaded);
      expect(problem(changed)).toContain("the change to nbds_max takes effect when nbd is next loaded");
      expect(await imported("kernel_module", name)).toMatchObject({
        state: null,
        options: { nbds_max: "2" },
      });
      await settled("kernel_module", { name, state: "blocked" }, changed);
      await must("! modprobe nbd && ! [ -d /sys/module/nbd ] && ! grep -r nbd /etc/modules-load.d");
    });
  });

  describe("apparmor_profile", () => {
    test("the plan suggests the closest name", async () => {
      expect(await planText("apparmor_profile", { name: "lsb-release" })).toMatch(
        /^error: .*Did you mean "lsb_release"/,
      );
    });

    test("reloads a profile that was replaced in the kernel", async () => {
      const policy = (rule: string) =>
        `profile reader {\n/usr/** rm,\n${rule}\n^hat {\n}\n}\nprofile second {\n}\n`;
      const settings = { name: "reader", content: policy("") };
      const read = "aa-exec -p reader -- busybox cat /etc/hostname";
      const made = await settled("apparmor_profile", settings);
      await must(`! ${read} && echo '${policy("/etc/** r,")}' | apparmor_parser --replace && ${read}`);
      expect(await again("apparmor_profile", settings, made)).toBe("update");
      await settled("apparmor_profile", settings, made);
      await must(`! ${read}`);
    });

    test("does not write an invalid policy, and unloads a renamed or removed profile", async () => {
      const profile = (name: string, rule = "") => ({
        name: "own",
        content: `profile ${name} {\n${rule}}\n`,
      });
      const made = await settled("apparmor_profile", profile("old"));
      expect(await applyText("apparmor_profile", profile("old", "/a r\n"), made)).toContain("syntax error");
      expect(await cat("/etc/apparmor.d/own")).toBe("profile old {\n}\n");
      const renamed = await settled("apparmor_profile", profile("new"), made);
      expect(await cat("/sys/kernel/security/apparmor/profiles")).not.toMatch(/^old /m);
      await removed("apparmor_profile", renamed);
      expect(await cat("/sys/kernel/security/apparmor/profiles")).not.toMatch(/^new /m);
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

  labContractSuite(lab, import.meta.filename);
});
