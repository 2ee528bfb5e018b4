import { expect, test } from "vitest";
import { describeWeakening } from "../../core/index.ts";
import { type ChangeOptions, change, object, plan } from "./testing/plan-builders.ts";
import { listWeakeningWarnings } from "./weakening-warnings.ts";

const removal = (
  kind: string,
  before: NonNullable<ChangeOptions["before"]>,
  more: Partial<ChangeOptions> = {},
) =>
  change({
    kind,
    member: kind,
    before,
    decision: { action: "delete", reasons: [{ kind: "removed" }] },
    ...more,
  });
const sshd = (settings: Record<string, string>) => ({ name: "a", settings: object(settings) });

test.for([
  ["firewall_rule", { action: "deny" }, /opens every port/],
  ["firewall_rule", { action: "reject", port: "25" }, /no longer blocks/],
  ["firewall_rule", { action: "allow", port: "25" }, /^$/],
  ["firewall_rule", { action: "deny", state: "absent" }, /^$/],
  ["sshd", sshd({ passwordauthentication: "no" }), /password logins/],
  ["sshd", sshd({ PermitRootLogin: "prohibit-password" }), /root logins/],
  ["sshd", sshd({ PermitRootLogin: "yes", Port: "22" }), /^$/],
  ["sysctl", { name: "kernel/kptr_restrict", value: "2" }, /kernel and process memory/],
  ["sysctl", { name: "kernel.kptr_restrict", value: "0" }, /^$/],
  ["sysctl", { name: "vm.swappiness", value: "1" }, /^$/],
  ["kernel_module", { name: "dccp", state: "blocked" }, /loaded again/],
  ["apparmor_profile", { name: "a", content: "profile a {}", mode: "enforce" }, /AppArmor/],
  ["apparmor_profile", { name: "a", content: "profile a {}", mode: "complain" }, /^$/],
  ["package", { name: "unattended-upgrades" }, /security updates/],
  ["package", { name: "unattended-upgrades", state: "purged" }, /^$/],
  ["service", { name: "dnf-automatic.timer" }, /security updates/],
  [
    "file",
    { path: "/etc/apt/apt.conf.d/20a", content: 'APT::Periodic::Unattended-Upgrade "1";' },
    /security updates/,
  ],
  ["file", { path: "/etc/apt/apt.conf.d/20a", content: 'APT::Periodic::Unattended-Upgrade "0";' }, /^$/],
  ["line", { path: "/etc/ssh/sshd_config", line: "PasswordAuthentication no" }, /password logins/],
  ["line", { path: "/etc/ssh/sshd_config", line: "# PasswordAuthentication no" }, /^$/],
  ["line", { path: "/etc/selinux/config", line: "SELINUX=enforcing" }, /SELinux/],
] as const)("describes the removal of %s %j as %s", ([kind, before, expected]) => {
  expect(describeWeakening(removal(kind, before)).join()).toMatch(expected);
});

test.for([
  { action: "delete", keeps: "on_remove" },
  { action: "delete", keeps: "host_removed" },
  { action: "replace" },
] as const)("does not warn about %j", (decision) => {
  expect(listWeakeningWarnings(plan([removal("firewall_rule", { action: "deny" }, { decision })]))).toEqual(
    [],
  );
});

test("reports one warning per cause, and lists hosts with the same effects together", () => {
  const decision = { action: "delete", reasons: [{ kind: "host_removed" }] } as const;
  const changes = ["web2", "web3"].flatMap((host) => [
    removal("firewall_rule", { action: "deny" }, { host, decision }),
    removal("sshd", sshd({ PasswordAuthentication: "no", KbdInteractiveAuthentication: "no" }), { host }),
  ]);
  const warnings = listWeakeningWarnings(plan([...changes, removal("sshd", sshd({ AllowUsers: "a" }))]));
  expect(warnings.map(({ summary, detail }) => [summary, ...detail.split("\n")])).toEqual([
    [
      "Removing a host weakens its security",
      "On web2 and web3:",
      "- The firewall no longer denies connections by default, which opens every port. (firewall_rule)",
      "- sshd may accept password logins again. (sshd)",
      "",
      expect.stringContaining('on_host_removed = "forget"'),
    ],
    [
      "Removing steps weakens the security of hosts",
      "On web1:",
      "- sshd no longer restricts which users can log in. (sshd)",
      "",
      expect.stringContaining('on_remove = "keep"'),
    ],
  ]);
});
