/** Uses actions that leave the old address in place, so that only the next boot would lose the host. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, narrowerMask, wrongAddress, wrongGateway } from "./manager-suite.ts";
import { readExample, removeFirstStep, replace } from "./network-fixture.ts";

const restart = (name: string) =>
  replace(/command \{.*?\}/s, `service {\nname = "${name}"\naction = "restart"\n}`);
const wrongInterface = replace("Name=eth0", "Name=eth9");

describeLab("a restart of systemd-networkd", () => {
  const example = restart("systemd-networkd")(readExample("systemd-networkd"));
  const { apply, expectRecovery, expectKept, expectNoLateRollback } = createManagerFixture(
    "systemd-networkd",
    example,
  );

  test.each([
    ["address", wrongAddress],
    ["gateway", wrongGateway],
    ["interface", wrongInterface],
  ])("is rolled back after a wrong %s", (_, edit) =>
    expectRecovery(async () => expect(await apply(1, edit)).toContain("has rolled the change back")),
  );

  test("keeps a good change", async () => {
    await expectKept(narrowerMask, "/26");
    await expectNoLateRollback();
  });
});

describeLab("a restart of ifupdown", () => {
  const { apply, expectRecovery } = createManagerFixture(
    "ifupdown",
    restart("networking")(readExample("ifupdown")),
  );

  test("is rolled back after the removal of the login's interface", () =>
    expectRecovery(async () => expect(await apply(1, removeFirstStep)).toContain("no longer configured")));
});
