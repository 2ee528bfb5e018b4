import { describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, narrowerMask, wrongAddress } from "./manager-suite.ts";
import { beforeCommand, removeFirstStep } from "./network-fixture.ts";

describeLab("a change to the network", () => {
  const { apply, expectRecovery, expectKept } = createManagerFixture("systemd-networkd");

  describe.each(["-engine=tofu", "plain OpenTofu"] as const)("with %s", (runner) => {
    test("is kept if it is good", () => expectKept(narrowerMask, "/26", runner));

    test.each([
      ["has a wrong address", wrongAddress, /The host is back/],
      ["removes the step", removeFirstStep, /The host is back/],
      ["is followed by a failing step", beforeCommand(wrongAddress, "exit 7"), /status 7/],
    ])("is rolled back if it %s", (_, edit, error) =>
      expectRecovery(async () => expect(await apply(1, edit, runner)).toMatch(error), { runner }),
    );
  });
});
