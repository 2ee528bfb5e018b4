/** Tests that an object stays as long as a step of any kind declares it, under any spelling (G1, G4). */
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createStepRunner, publicKeys, type Step } from "./step-runner.ts";

const [key] = publicKeys;
const sysctlFile = "/etc/sysctl.d/50-shared.conf";
const fstabEntry = "tmpfs /srv/shared tmpfs size=1M 0 0";

/** Two steps that declare the same object, and a command that succeeds while the object exists. */
const cases: readonly (readonly [title: string, first: Step, second: Step, check: string])[] = [
  [
    "a kernel parameter and its line",
    ["sysctl", 'name = "net.ipv4.ip_forward"; value = "1"; file = "50-shared.conf"; live = false'],
    ["line", `path = "${sysctlFile}"; line = "net.ipv4.ip_forward = 1"; create = true`],
    `grep -q ip_forward ${sysctlFile}`,
  ],
  [
    "an authorized key and its line",
    ["authorized_key", `user = "plain"; key = "${key}"`],
    ["line", `path = "/home/plain/.ssh/authorized_keys"; line = "${key}"`],
    "grep -q ' one$' ~plain/.ssh/authorized_keys",
  ],
  [
    "a mount and its line",
    ["mount", 'path = "/srv/shared"; source = "tmpfs"; type = "tmpfs"; options = ["size=1M"]'],
    ["line", `path = "/etc/fstab"; line = "${fstabEntry}"`],
    "grep -q /srv/shared /etc/fstab",
  ],
  [
    "a hosts entry and its line",
    ["hosts_entry", 'name = "shared.test"; addresses = ["192.0.2.1"]'],
    ["line", 'path = "/etc/hosts"; line = "192.0.2.1\\tshared.test"'],
    "grep -q shared.test /etc/hosts",
  ],
];

describeLab("two steps of different kinds that declare one object", () => {
  const lab = labHosts(1);

  describe.for(cases)("%s", ([, first, second, check]) => {
    test.for([
      ["first", { first }],
      ["second", { second }],
    ] as const)("keeps the object if only the %s step remains", async ([, remaining]) => {
      const { run } = createStepRunner(lab);
      const exists = async () => (await lab.hosts[0]!.must(`if ${check}; then echo yes; fi`)) !== "";
      await run({ first, second }, "apply -auto-approve");
      await run({ first, second }, "plan -detailed-exitcode");
      await run(remaining, "apply -auto-approve");
      expect(await exists()).toBe(true);
      await run(remaining, "plan -detailed-exitcode");
      await run({}, "apply -auto-approve");
      expect(await exists()).toBe(false);
    });
  });
});

describeLab("a step that changes from absent to present", () => {
  const lab = labHosts(1);

  test.for([
    ["sudoers", 'name = "z"', 'users = ["plain"]; commands = ["/usr/bin/id"]', "test -e /etc/sudoers.d/z"],
    ["hosts_entry", 'name = "z.test"', 'addresses = ["192.0.2.1"]', "grep -q z.test /etc/hosts"],
    ["authorized_key", `user = "plain"; key = "${key}"`, "", "grep -qs ' one$' ~plain/.ssh/authorized_keys"],
  ] as const)("removes the object that %s has created", async ([kind, identity, settings, check]) => {
    const { run } = createStepRunner(lab);
    const exists = async () => (await lab.hosts[0]!.must(`if ${check}; then echo yes; fi`)) !== "";
    await run({ a: [kind, `${identity}; state = "absent"`] }, "apply -auto-approve");
    await run({ a: [kind, `${identity}; ${settings}`] }, "apply -auto-approve");
    expect(await exists()).toBe(true);
    await run({}, "apply -auto-approve");
    expect(await exists()).toBe(false);
  });
});
