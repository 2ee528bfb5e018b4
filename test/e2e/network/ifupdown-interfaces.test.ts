/** Tests the consequences of one trait of ifupdown: `ifdown` undoes the current file, not the one that `ifup` has loaded. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, wrongAddress } from "./manager-suite.ts";
import { type Edit, readExample, replace, unchanged } from "./network-fixture.ts";

describeLab("ifupdown", () => {
  const { sh, apply, expectRecovery } = createManagerFixture("ifupdown");

  test("loses the wrong address when a restart of its service is rolled back", () => {
    const restart = replace(/command \{.*?\}/s, 'service {\nname = "networking"\naction = "restart"\n}');
    return expectRecovery(async () =>
      expect(await apply(1, (example) => restart(wrongAddress(example)))).toContain("The host is back"),
    );
  });

  test("takes an interface down before its file is removed", async () => {
    const added: Edit = (example) => example + readExample("Remove an interface");
    const disabled: Edit = (example) => replace('step "storage" {', "$&\nwhen = false")(added(example));
    const show = () => sh("ls /etc/network/interfaces.d; ifquery --state; ip -4 -oneline address show eth1");
    await sh("ip link add eth1 type bridge");
    const before = await show();

    for (const _ of ["added", "added again"]) {
      await apply(0, added);
      expect(await show()).toMatch(/^eth1\n.*eth1=eth1.*198\.51\.100\.5/s);
      await apply(0, disabled);
      expect(await show()).toBe(before);
    }
    await apply(0, unchanged);
    expect(await show()).toBe(before);
  });
});
