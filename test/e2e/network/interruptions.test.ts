/** Ends runs before they can confirm a change to the network. */
import { afterEach, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, narrowerMask, wrongAddress } from "./manager-suite.ts";
import { beforeCommand, type Edit, replace, unchanged } from "./network-fixture.ts";

const pause = "touch /run/paused; sleep 3";
const isPaused = "test -e /run/paused";

describeLab("an unconfirmed change to the network", () => {
  const { apply, killApply, expectRecovery, sh } = createManagerFixture("systemd-networkd");
  afterEach(() => sh("rm -f /run/paused"));

  test("is rolled back if the controller is killed before the handler", () =>
    expectRecovery(() => killApply(beforeCommand(wrongAddress, pause), isPaused), { reboots: true }));

  test.each([
    ["bad", wrongAddress],
    ["good", narrowerMask],
  ])("is rolled back if the controller is killed during the action of a %s change", (_, edit) => {
    const slow: Edit = (example) => replace("reconfigure eth0", `$& && ${pause}`)(edit(example));
    return expectRecovery(() => killApply(slow, isPaused));
  });

  test("is rolled back by the next run, which converges when it is repeated", async () => {
    const slow: Edit = (example) =>
      replace(
        'reconfigure eth0"',
        `reconfigure eth0 && ${pause}"\nrollback_timeout = 600`,
      )(narrowerMask(example));
    await killApply(slow, isPaused);
    expect(await apply(1, slow)).toContain("Restored change has not been applied again");
    expect(await sh("ip address show host0")).toContain("/25");
    await apply(0, slow);
    expect(await sh("ip address show host0")).toContain("/26");
  });

  test("is rolled back if a step fails before the handler", () =>
    expectRecovery(
      async () => expect(await apply(1, beforeCommand(wrongAddress, "exit 7"))).toContain("status 7"),
      { reboots: true },
    ));

  test("is rolled back if a verify block fails", () => {
    const verify = 'verify {\ncommand { run = "ip address | grep /24" }\n}';
    const verified = replace('handler "load" {', `$&\n${verify}`);
    return expectRecovery(async () =>
      expect(await apply(1, (example) => verified(narrowerMask(example)))).toContain(
        "has rolled the change back",
      ),
    );
  });

  test("is rolled back if the file was already wrong, and has no old version", () =>
    expectRecovery(async () => {
      await sh(`sed -i 's|\\.[0-9]*/25|.99/25|' /etc/systemd/network/*`);
      expect(await apply(1, wrongAddress)).toContain("The host is back");
      await apply(0, unchanged);
    }));

  test("survives a step that takes longer than the timer", async () => {
    await apply(0, beforeCommand(narrowerMask, "sleep 12"));
    expect(await sh("ip address show host0")).toContain("/26");
  });
});
