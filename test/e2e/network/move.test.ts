/** Moves a host to another address, as the guide describes. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createManagerFixture, wrongGateway } from "./manager-suite.ts";
import { type Edit, readExample } from "./network-fixture.ts";

const move: Edit = (example) =>
  example
    .replace(/\$\{host\.address\}/, "192.0.2.6")
    .replace(/^handler .*/ms, readExample("Move a host to another address"));

const thenContinue: Edit = (example) => `${move(example)}
step "later" {
  depends_on = [handler.load]
  command { run = "ss -Htn state established src 192.0.2.6 | grep -c . >>/run/connections" }
}
`;

describeLab("new_address", () => {
  const fixture = createManagerFixture("systemd-networkd");
  const { host, secondAddress, sh, apply, runCommand, expectKept, expectRecovery, readState } = fixture;
  const readRevisions = (): string[] => readState().match(/(?<="revision": ?")[^"]+/g) ?? [];
  const countLoads = async () => Number(await sh("journalctl -qu systemd-networkd | grep -ci configuring"));

  test.each([
    ["the embedded engine", "web1"],
    ["-engine=tofu", "web1"],
    ["plain OpenTofu", "web1"],
    ["the embedded engine", undefined],
  ] as const)(
    "continues the run with %s, and the edit of hosts runs the handler only without a host_id (%s)",
    async (runner, hostId) => {
      await sh("rm -f /run/connections");
      const output = await expectKept(thenContinue, "192.0.2.6/24", runner, { hostId });
      expect(output).toContain("Warning: SSH address has changed");
      const [revisions, loads] = [readRevisions(), await countLoads()];
      expect(revisions).toHaveLength(3);

      const moved = { address: secondAddress(), hostId };
      await apply(0, thenContinue, runner, moved);
      await runCommand(0, ["plan", "-detailed-exitcode"], runner);
      expect(readRevisions().filter((one) => revisions.includes(one))).toEqual(hostId ? revisions : []);
      expect(await countLoads()).toBe(hostId ? loads : loads + 1);
      expect(await sh("cat /run/connections")).toMatch(/^[1-9]$/);

      await apply(0, (example) => move(example).replaceAll("192.0.2.6", host().address), runner, moved);
    },
  );

  test("confirms with OpenSSH, whose known_hosts lists only the old address", async () => {
    await expectKept(move, "192.0.2.6/24", undefined, { usesOpenssh: true });
    const back: Edit = (example) => move(example).replaceAll("192.0.2.6", host().address);
    await apply(0, back, undefined, { address: secondAddress() });
  });

  test("returns to the old address if the new one does not answer", () =>
    expectRecovery(
      async () =>
        expect(await apply(1, (example) => wrongGateway(move(example)))).toContain("The host is back"),
      { reboots: true },
    ));
});
