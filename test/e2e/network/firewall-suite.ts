/** @module The tests that every service passes which loads stored firewall rules. */
import { expect, test } from "vitest";
import { installPackages } from "../../support/lab/network-managers.ts";
import { createManagerFixture } from "./manager-suite.ts";
import { afterSshChange, type Edit, replace, unchanged } from "./network-fixture.ts";

interface Firewall {
  readonly service: string;
  readonly packages: string;
  /** A file step that accepts the ports 22 and 443, a step that starts the service, and the handler. */
  readonly example: string;
  /** Accepts port 22 only from another address, which only a login can detect. */
  readonly wrongSource: Edit;
}

const closedPort: Edit = replace(/\b22\b/, "23");

/** Defines the tests of a firewall's example, and returns their fixture. Call it inside `describeLab`. */
export function defineFirewallTests({ service, packages, example, wrongSource }: Firewall) {
  const fixture = createManagerFixture("systemd-networkd", example, installPackages(packages));
  const { host, sh, snapshot, expectState, apply, write, runCommand, killApply, expectRecovery, expectKept } =
    fixture;
  const expectLockout = async (edit: Edit) => expect(await apply(1, edit)).toContain("The host is back");

  test("keeps a good change", async () => {
    expect(await expectKept(replace("443", "8443"), "8443")).not.toContain("Warning");
  });

  test.each([
    ["a closed port", closedPort],
    ["a syntax error", replace("dport", "dprot")],
  ])("rejects %s in the plan, or in the apply after an earlier change", (_, edit) =>
    expectRecovery(async () => {
      write(edit);
      expect(await runCommand(1, ["plan", "-json"])).toContain("guarded-file-rejected");
      write(afterSshChange(edit));
      await runCommand(0, ["plan"]);
      expect(await apply(1, afterSshChange(edit))).toContain("explain guarded-file-rejected");
    }),
  );

  test("rolls back a wrong source address", () =>
    expectRecovery(() => expectLockout(wrongSource), { reboots: true }));

  test("rolls back if the controller is killed after the action", () =>
    expectRecovery(() => killApply(wrongSource, "nft list ruleset | grep -F .99")));

  test("stops and disables the service if its start blocks the login", async () => {
    // The table stands for earlier rules, which the rollback must bring back.
    await sh(`systemctl disable --now ${service}; nft flush ruleset; nft add table inet earlier`);
    const before = await snapshot();
    await expectLockout(wrongSource);
    await expectState(before);
    await sh("nft flush ruleset");
    const stored = await snapshot();
    await host().reboot();
    await expectState(stored);
    await apply(0, unchanged);
    expect(await sh(`systemctl is-enabled ${service}; nft list ruleset`)).toMatch(/^enabled.*443/s);
  });

  return fixture;
}
