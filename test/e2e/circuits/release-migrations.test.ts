/** Tests that `conn3x//release` migrates once and before any switch, whichever hosts take part. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createReleaseFixture, moduleCall } from "./release-fixture.ts";

describeLab("conn3x//release with a migration", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  const { place, pack, configure, onHosts, served, countMigrations, deploy, failToDeploy, breakPhase } =
    createReleaseFixture(lab);

  const engines = ["embedded", ...findEngines().map(({ program }) => program)];

  test.for(engines.map((engine, index) => [engine, index] as const))(
    "does not migrate again when the first host is removed or a new host comes first, with -engine=%s",
    async ([engine, index]) => {
      const [first, second] = lab.hosts;
      const [version, next] = [pack(`hosts-${index}`), pack(`hosts-${index}-next`)];
      const apply = (release: string) => place().apply(`-var=release=${release}`, `-engine=${engine}`);
      await apply(version);
      configure([second]);
      await apply(version);
      expect(await countMigrations(version)).toBe(1);
      await first.must("systemctl stop shop; rm -r /srv/shop");
      await apply(next);
      configure(lab.hosts);
      await deploy(next, [`-engine=${engine}`]);
      expect(await countMigrations(next)).toBe(1);
    },
  );

  test("switches no host before the migration, without a rollout or with -limit", async () => {
    configure(lab.hosts, moduleCall);
    const before = await served();
    const version = pack("barrier");
    expect(await failToDeploy(version, `-limit=${lab.hosts[1].name}`)).toContain(
      '"shop/migrate", which is not selected',
    );
    for (const phase of ["build", "migration"]) {
      const repair = await breakPhase(phase, version);
      await failToDeploy(version);
      expect(await served()).toEqual(before);
      await repair();
    }
    for (const { name } of lab.hosts) await place().apply(`-var=release=${version}`, `-limit=${name}`);
    expect(await served()).toEqual([version, version]);
    expect(await countMigrations(version)).toBe(1);
  });

  test("switches no host if the module is disabled on the host that would migrate", async () => {
    const condition = `when = host.name != "${lab.hosts[0].name}"\nsource`;
    configure(lab.hosts, moduleCall!.replace(/source(?= += "conn3x\/\/release")/, condition));
    const readLink = () => lab.hosts[1].must("readlink /srv/shop/current");
    const before = await readLink();
    expect(await failToDeploy(pack("disabled"))).toContain("has not run");
    expect(await readLink()).toBe(before);
    configure(lab.hosts);
    await deploy("disabled");
    expect(await countMigrations("disabled")).toBe(1);
  });

  test("does not drain the remaining host when the migrating host is removed", async () => {
    const version = pack("leaving");
    const actions = ["before", "after"].map(
      (phase) => `${phase} "${phase}" {\ncommand { run = "echo \${host.name} >>/srv/${phase}" }\n}`,
    );
    const body = `rollout { batch = 1 }\nmaintenance "pool" {\n${actions.join("\n")}\n}\n${moduleCall}`;
    configure(lab.hosts, body);
    await deploy(version);
    await onHosts("rm -f /srv/before");
    configure([lab.hosts[1]], body);
    await deploy(version, [], [lab.hosts[1]]);
    expect(await onHosts("cat /srv/before 2>/dev/null; true")).toEqual([lab.hosts[0].name, ""]);
  });

  test("migrates a release that was rolled back to if no host has its record any more", async () => {
    configure(lab.hosts);
    const [old, next] = [pack("old"), pack("next")];
    for (const version of [old, next, old]) await place().apply(`-var=release=${version}`);
    await onHosts("systemctl stop shop; rm -r /srv/shop");
    await deploy(old);
    expect(await countMigrations(old)).toBe(1);
    await place().expectSettled(`-var=release=${old}`, "-refresh=false");
    configure(lab.hosts, moduleCall!.replace("bin/migrate", "false"));
    expect(await deploy(old)).not.toContain("restart on");
  });
});
