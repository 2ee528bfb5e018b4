/** Tests SELinux with Debian's reference policy. */
import { describe, expect, test } from "vitest";
import { defineDiagnosticCases } from "../e2e/diagnostics/diagnostic-cases.ts";
import { labContractSuite } from "../e2e/lab-contract.ts";
import { setUpSystemTestsOn } from "../e2e/system/system-fixture.ts";
import { describeVm, reserveVm } from "../support/lab/vm/for-tests.ts";

describeVm("SELinux", () => {
  const { lab, host, must, cat, settled, planText, removed, imported } = setUpSystemTestsOn(
    reserveVm("selinux"),
  );

  describe("selinux", () => {
    const triggers = defineDiagnosticCases(lab);

    triggers("selinux", "unknown-selinux-boolean", {
      settings: 'boolean = "http_use_nfs"; enabled = true',
      detail: 'Did you mean "httpd_use_nfs"',
    });

    test("the plan suggests the closest name", async () => {
      expect(await planText("selinux", { boolean: "http_use_nfs", enabled: true })).toMatch(
        /^error: .*Did you mean "httpd_use_nfs"/,
      );
    });

    test("persists a boolean that was set only in the running kernel", async () => {
      await must("setsebool httpd_use_nfs on");
      await settled("selinux", { boolean: "httpd_use_nfs", enabled: true });
      expect(await cat("/var/lib/selinux/default/active/booleans.local")).toContain("httpd_use_nfs=1\n");
    });

    test("relabels files when their rule is added and when it is removed", async () => {
      await must("mkdir /srv/web.d");
      const rule = { files: "/srv/web\\.d(/.*)?", type: "httpd_sys_content_t" };
      const made = await settled("selinux", rule);
      expect(await imported("selinux", rule.files)).toMatchObject(rule);
      expect(await must("stat -c %C /srv/web.d")).toContain(rule.type);
      await removed("selinux", made);
      expect(await must("stat -c %C /srv/web.d")).not.toContain(rule.type);
    });
  });

  labContractSuite(lab, import.meta.filename);

  // This test is last, because it leaves SELinux disabled.
  test("disabling takes effect after a real boot, and re-enabling requires permissive mode first", async () => {
    expect(await planText("selinux", { mode: "disabled" })).toContain(
      "permissive until the host is rebooted",
    );
    const disabled = await settled("selinux", { mode: "disabled" });
    await host().reboot();
    expect(await must("getenforce")).toBe("Disabled\n");
    expect(await planText("selinux", { mode: "enforcing" })).toContain(
      'error: This step requires SELinux to be enabled. First apply mode = "permissive"',
    );
    await settled("selinux", { mode: "permissive" }, disabled);
    await must("grep -x SELINUX=permissive /etc/selinux/config && [ -f /.autorelabel ]");
  });
});
