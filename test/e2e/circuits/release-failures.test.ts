/** Tests that `conn3x//release` recovers from a failure before and after the switch to a new release. */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createReleaseFixture } from "./release-fixture.ts";

describeLab("conn3x//release after a failure", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  const { place, pack, onHosts, countMigrations, deploy, failToDeploy, breakPhase } =
    createReleaseFixture(lab);

  let good = "good";

  // With these releases, the first test already reaches the number of releases that the module keeps.
  beforeAll(async () => {
    for (const version of ["oldest", good]) await place().apply(`-var=release=${pack(version)}`);
  }, 300_000);

  // release-migrations.test.ts covers a failed build, and release.test.ts covers a failed restart.
  test.each(["extraction", "migration", "health"])(
    "recovers from a failed %s with the old release and with the new one",
    async (phase) => {
      const version = pack(phase);
      const repair = await breakPhase(phase, version);
      const isSwitched = phase === "health";
      const readPids = () => onHosts("systemctl show -p MainPID shop");
      const pids = await readPids();
      await failToDeploy(version);
      expect(await onHosts("readlink /srv/shop/current")).toEqual([
        `releases/${isSwitched ? version : good}`,
        `releases/${good}`,
      ]);
      await deploy(good);
      if (!isSwitched) expect(await readPids()).toEqual(pids);
      await failToDeploy(version);
      await repair();
      await deploy(version);
      expect([await countMigrations(good), await countMigrations(version)]).toEqual([1, 1]);
      good = version;
      expect(await onHosts("ls /srv/shop/releases | wc -l")).toEqual(["3", "3"]);
    },
  );
});
