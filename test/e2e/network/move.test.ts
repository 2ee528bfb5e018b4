/** Moves a host to another address, as the guide describes. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, wrongGateway } from "./manager-suite.ts";
import { type Edit, readExample, unchanged } from "./network-fixture.ts";

const move: Edit = () => readExample("Move a host to another address");

const thenContinue: Edit = (example) => `${move(example)}
step "later" {
  depends_on = [handler.load]
  command { run = "ss -Htn state established src 192.0.2.6 | grep -c . >>/run/connections" }
}
`;

describeLab("new_address", () => {
  const fixture = createManagerFixture("systemd-networkd");
  const { host, secondAddress, sh, apply, runCommand, expectKept, expectRecovery, readState } = fixture;
  const readRevisions = () => readState().match(/"revision": ?"[^"]+"/g);
  const readLoads = () => sh("journalctl -qu systemd-networkd | grep -c 'Reconfiguring\\|Configuring'");

  test.each(["the embedded engine", "-engine=tofu", "plain OpenTofu"] as const)(
    "continues the run at the new address with %s, and the edit of hosts changes nothing",
    async (runner) => {
      await sh("rm -f /run/connections");
      const output = await expectKept(thenContinue, "192.0.2.6/24", runner, secondAddress());
      expect(output).toMatch(new RegExp(`Warning: .*${secondAddress()}`));
      const [revisions, loads] = [readRevisions(), await readLoads()];
      expect(revisions).toHaveLength(3);

      expect(await apply(0, thenContinue, runner, secondAddress())).not.toContain("Error");
      await runCommand(0, ["plan", "-detailed-exitcode"], runner);
      expect([readRevisions(), await readLoads()]).toEqual([revisions, loads]);
      expect(await sh("cat /run/connections")).toMatch(/^[1-9]$/);

      await apply(
        0,
        (example) => move(example).replaceAll("192.0.2.6", host().address),
        runner,
        secondAddress(),
      );
      await apply(0, unchanged, runner);
    },
  );

  test("returns to the old address if the new one does not answer", () =>
    expectRecovery(
      async () =>
        expect(await apply(1, (example) => wrongGateway(move(example)))).toContain("The host is back"),
      { reboots: true },
    ));
});
