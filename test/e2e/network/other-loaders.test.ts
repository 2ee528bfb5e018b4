/** Loads network and firewall files with steps instead of handlers. */
import { afterEach, describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { installPackages } from "../../support/lab/network-managers.ts";
import { createManagerFixture, narrowerMask, wrongAddress } from "./manager-suite.ts";
import {
  afterSshChange,
  beforeCommand,
  type Edit,
  readExample,
  replace,
  unchanged,
} from "./network-fixture.ts";

const reload = "networkctl reload && networkctl reconfigure eth0";
const rolledBack = "has rolled the change back";

/** Returns the first step of an example, with a short timer in place of its notification. */
const readFileStep = (heading: string): string =>
  /^step .*?^}\n/ms
    .exec(readExample(heading))![0]
    .replace(/ *notify = .*\n/, "")
    .replace("path ", "rollback_timeout = 8\n$&");

const thenReboot =
  (edit: Edit, settings = ""): Edit =>
  (example) =>
    `${edit(example)}step "reboot" {\nreboot {\ntimeout = 60\n${settings}\n}\n}\n`;

const loadWith =
  (edit: Edit, settings: string): Edit =>
  (example) =>
    `${edit(example)}step "load" {\ncommand {\nrun = "${reload}"\n${settings}\n}\n}\n`;

describeLab("a network file without a handler", () => {
  const fixture = createManagerFixture("systemd-networkd", readFileStep("systemd-networkd"));
  const { host, secondAddress, sh, apply, killApply } = fixture;
  const { expectRecovery, expectKept, expectNoLateRollback } = fixture;
  const setAddress = (address: string) => replace(/\$\{host\.address\}/, address);
  const secondAddressEdit = setAddress("192.0.2.6");
  function moveBack(): Promise<string> {
    const { address } = host();
    const edit = loadWith(setAddress(address), `new_address = "${address}"\ntriggers = { to = "back" }`);
    return apply(0, edit, undefined, { address: secondAddress(), hostId: "web1" });
  }

  describe.each(["the embedded engine", "plain OpenTofu"] as const)("with %s", (runner) => {
    test("is rolled back if a command loads a wrong address", () =>
      expectRecovery(
        async () => {
          const edit: Edit = (example) => loadWith(beforeCommand(wrongAddress, "true"), "")(example);
          expect(await apply(1, edit, runner)).toContain(rolledBack);
        },
        { runner },
      ));

    test("is kept if nothing loads it", async () => {
      const output = await expectKept(narrowerMask, "/26", runner);
      expect(output).toContain("If a later step of this apply loads the change, Conn3x tests a new login");
      await expectNoLateRollback();
    });

    test("is restored if a step fails before it is loaded", () =>
      expectRecovery(
        async () =>
          expect(await apply(1, beforeCommand(wrongAddress, "exit 7"), runner)).toContain(
            "Untested network files will be restored",
          ),
        { runner },
      ));
  });

  test("is rolled back if a restart leaves the old address in place only until the next boot", () =>
    expectRecovery(async () => {
      const output = await apply(1, beforeCommand(wrongAddress, "systemctl restart systemd-networkd"));
      expect(output).toContain("no longer configured");
    }));

  test("is kept after a failure if a command has loaded it", async () => {
    await apply(1, beforeCommand(loadWith(narrowerMask, ""), "exit 7"));
    await expectNoLateRollback();
    expect(await sh("cat /etc/systemd/network/*; ip address show host0")).toMatch(/\/26.*\/26/s);
    await apply(
      0,
      loadWith((example) => example, 'triggers = { to = "back" }'),
    );
  });

  test("is kept after a failure if a command has loaded a setting that the kernel does not show", async () => {
    const withResolver = replace("Gateway=", "DNS=192.0.2.1\n      $&");
    const output = await apply(1, beforeCommand(loadWith(withResolver, ""), "exit 7"));
    expect(output).not.toContain("Untested network files");
    expect(await sh("cat /etc/systemd/network/*")).toContain("DNS=");
    await apply(0, loadWith(unchanged, 'triggers = { to = "back" }'));
  });

  test("is rolled back if a command loads a rule that changes no address or route", () =>
    expectRecovery(async () => {
      const rule = "[RoutingPolicyRule]\nIPProtocol=tcp\nType=blackhole\nPriority=100";
      const edit = loadWith(replace("Gateway=192.0.2.1", `$&\n${rule}`), "timeout = 10");
      expect(await apply(1, edit)).toContain(rolledBack);
    }));

  test("is rolled back if a program of the user loads a wrong address", () =>
    expectRecovery(async () => {
      await sh(`echo '${reload.replace("eth0", "host0")}' >/run/load`);
      expect(await apply(1, beforeCommand(wrongAddress, "sh /run/load"))).toContain(rolledBack);
    }));

  test("is rolled back if the controller is killed after the command", () =>
    expectRecovery(() => killApply(loadWith(wrongAddress, ""), "ip address show host0 | grep -F .99/")));

  describe("after a killed run whose timer is still running", () => {
    const pauseOnce = "test -e /run/paused || { touch /run/paused; sleep 2; }";
    const slowTimer = replace("timeout = 8", "timeout = 20");
    const interrupted = (edit: Edit): Edit =>
      loadWith(
        (example) =>
          `${slowTimer(edit(example))}step "pause" {\ncommand {\nrun = "${pauseOnce}"\nrollback_timeout = 20\n}\n}\n`,
        "",
      );
    afterEach(() => sh("rm -f /run/paused"));

    test("is kept by the next apply", async () => {
      await killApply(interrupted(narrowerMask), "test -e /run/paused");
      await expectKept(interrupted(narrowerMask), `UP ${host().address}/26`);
      expect(await sh("ls /var/lib")).not.toContain("conn3x-network");
      await apply(0, loadWith(unchanged, 'triggers = { to = "back" }'));
    });

    test("returns to the last tested version if the next apply loads another wrong one", () =>
      expectRecovery(async () => {
        await killApply(interrupted(wrongAddress), "test -e /run/paused");
        expect(await apply(1, interrupted(setAddress("192.0.2.98")))).toContain(rolledBack);
      }));
  });

  test("is rolled back if a reboot step loads a wrong address", () =>
    expectRecovery(async () => expect(await apply(1, thenReboot(wrongAddress))).toContain(rolledBack)));

  test.each([
    ["command", loadWith(secondAddressEdit, 'new_address = "192.0.2.6"')],
    ["reboot", thenReboot(secondAddressEdit, 'new_address = "192.0.2.6"\nrollback_timeout = 40')],
    [
      "file",
      loadWith(
        beforeCommand(
          (example) => replace("path ", 'new_address = "192.0.2.6"\n$&')(secondAddressEdit(example)),
          "true",
        ),
        "",
      ),
    ],
  ])("moves the host to the new_address of the %s step", async (_, edit) => {
    const output = await expectKept(edit, "UP 192.0.2.6/24", undefined, { hostId: "web1" });
    expect(output).toContain("Warning: SSH address has changed");
    await moveBack();
  });

  test("has no timer during a command that opts out", async () => {
    await apply(
      0,
      (example) =>
        `${narrowerMask(example)}step "load" {\ncommand {\nrun = "! test -e /var/lib/conn3x-network"\nrollback_timeout = 0\n}\n}\n`,
    );
  });
});

describeLab("a network file with a handler", () => {
  const { apply, expectRecovery } = createManagerFixture("systemd-networkd");

  test("is rolled back if a command loads it first", () =>
    expectRecovery(async () => expect(await apply(1, loadWith(wrongAddress, ""))).toContain(rolledBack)));
});

describeLab("a ruleset without a handler", () => {
  const example = readFileStep("nftables");
  const fixture = createManagerFixture("systemd-networkd", example, installPackages("nftables netbase"));
  const { sh, write, runCommand, apply, expectRecovery } = fixture;
  const closedPort = replace(/\b22\b/, "23");
  const wrongSource = replace("tcp dport", "ip saddr 192.0.2.99 $&");
  const thenLoad = (edit: Edit) => beforeCommand(edit, "nft -f /etc/nftables.conf");

  describe.each(["the embedded engine", "plain OpenTofu"] as const)("with %s", (runner) => {
    test("fails the plan if it closes the port, or the apply after an earlier change", () =>
      expectRecovery(
        async () => {
          for (const edit of [closedPort, thenLoad(closedPort)]) {
            write(edit);
            expect(await runCommand(1, ["plan"], runner)).toContain("do not accept connections to port 22");
          }
          expect(await apply(1, afterSshChange(closedPort), runner)).toContain("so the file was restored");
        },
        { runner },
      ));

    test("only warns about a doubtful rule, and rolls it back if a command loads it", () =>
      expectRecovery(
        async () => {
          const output = await apply(1, thenLoad(wrongSource), runner);
          expect(output).toContain("Warning: Change may make the host unreachable");
          expect(output).toContain(rolledBack);
        },
        { runner },
      ));
  });

  test("may close the port if the step opts out", async () => {
    const output = await apply(0, (text) => replace("timeout = 8", "timeout = 0")(closedPort(text)));
    expect(output).toContain("do not accept connections to port 22");
    expect(await sh("cat /etc/nftables.conf")).toContain("23");
  });
});
