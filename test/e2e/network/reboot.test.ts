/** Reboots a host while a change to its network is unconfirmed. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, narrowerMask, wrongAddress } from "./manager-suite.ts";
import type { Edit } from "./network-fixture.ts";

const thenReboot =
  (edit: Edit): Edit =>
  (example) =>
    `${edit(example)}step "reboot" {\nreboot { timeout = 25 }\n}\n`;

describeLab("a reboot before the confirmation", () => {
  const { host, sh, apply, killApply, expectRecovery, expectKept, expectNoLateRollback } =
    createManagerFixture("systemd-networkd");
  const expectNoUnit = () =>
    expect.poll(() => sh("find /etc/systemd -name '*conn3x*'"), { timeout: 5000 }).toBe("");

  test("rolls back a bad file that a reboot step loads", async () => {
    await expectRecovery(() => apply(1, thenReboot(wrongAddress)));
    await expectNoUnit();
  });

  test("rolls back a bad change if an operator restarts the lost host", async () => {
    await expectRecovery(async () => {
      await killApply(wrongAddress, "ip address show host0 | grep -F .99/");
      await sh("systemctl --no-block reboot").catch(() => "");
      await expect
        .poll(
          () =>
            host()
              .exec("test -d /run/conn3x-trial")
              .then(
                ({ status }) => status,
                () => 0,
              ),
          { timeout: 20_000 },
        )
        .toBe(1);
    });
    await expectNoUnit();
  });

  test("keeps a good file that a reboot step loads", async () => {
    await expectKept(thenReboot(narrowerMask), "/26");
    await expectNoLateRollback();
    await expectNoUnit();
  });
});
