/** Tests that `conn3x//release` recovers from a failure in each phase of a deployment. */
import { beforeAll, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createReleaseFixture, listEngines } from "./release-fixture.ts";

describeLab("conn3x//release after a failure", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  const { place, pack, onHosts, countMigrations, deploy, failToDeploy, breakPhase } =
    createReleaseFixture(lab);

  // With this release, the first test already reaches the number of releases that the module keeps.
  beforeAll(async () => {
    await place().apply(`-var=release=${pack("oldest")}`);
  }, 300_000);

  describe.each(listEngines())("%s", (title, args) => {
    const prefix = title.replace(/\W/g, "");
    let good = `${prefix}-0`;
    beforeAll(async () => {
      await deploy(pack(good), args);
    }, 300_000);

    // An external engine repeats one failure before the switch and one after it.
    const phases =
      args.length === 0
        ? ["extraction", "build", "migration", "restart", "health"]
        : ["migration", "restart"];

    test.each(phases)(
      "recovers from a failed %s with the old release and with the new one",
      async (phase) => {
        const version = pack(`${prefix}-${phase}`);
        const repair = await breakPhase(phase, version);
        const isSwitched = phase === "restart" || phase === "health";
        const readPids = () => onHosts("systemctl show -p MainPID shop");
        const pids = await readPids();
        await failToDeploy(version, ...args);
        expect(await onHosts("readlink /srv/shop/current")).toEqual([
          `releases/${isSwitched ? version : good}`,
          `releases/${good}`,
        ]);
        await deploy(good, args);
        if (!isSwitched && args.length === 0) expect(await readPids()).toEqual(pids);
        await failToDeploy(version, ...args);
        await repair();
        await deploy(version, args);
        expect([await countMigrations(good), await countMigrations(version)]).toEqual([1, 1]);
        good = version;
        expect(await onHosts("ls /srv/shop/releases | wc -l")).toEqual(["3", "3"]);
      },
    );
  });
});
