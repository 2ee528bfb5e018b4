/** Tests deployments with `conn3x//release`, using the module call in its README. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { unpackScript } from "../software/software-fixture.ts";
import { createLabProject, type LabProject, repositoryRoot } from "./lab-project.ts";

const readme = readFileSync(join(repositoryRoot, "circuits/release/README.md"), "utf8");
const [moduleCall, maintenance] = [...readme.matchAll(/^```hcl\n(.*?)^```/gms)].map(([, text]) => text!);

/** Succeeds unless the test has made this phase of this version fail on the host. */
const unlessBroken = (phase: string, version: string) => `test ! -e /srv/fail/${phase}-${version}`;

const application = (version: string): Readonly<Record<string, string>> => ({
  "index.html": version,
  "log/.keep": "",
  "bin/build": `${unlessBroken("build", version)} && touch built`,
  "bin/migrate": `${unlessBroken("migration", version)} && echo ${version} >>log/migrations`,
  "bin/check": `${unlessBroken("restart", version)} && test -e built`,
  // The process resolves the link when it starts, so it serves a new release only after a restart.
  "bin/serve": `cd -P . && rm -f health && { ! ${unlessBroken("health", version)} || touch health; } && exec busybox httpd -f -p 8080`,
});

const unit = `[Unit]
StartLimitIntervalSec=0
[Service]
User=www-data
WorkingDirectory=/srv/shop/current
ExecStartPre=/srv/shop/current/bin/check
ExecStart=/srv/shop/current/bin/serve
[Install]
WantedBy=multi-user.target
`;

describeLab("conn3x//release", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  let place: LabProject;
  const archivePath = (version: string) => join(place.directory, `shop-${version}.tar.gz`);

  function pack(version: string): string {
    for (const [name, text] of Object.entries(application(version))) {
      const path = join(place.directory, "shop", name);
      mkdirSync(join(path, ".."), { recursive: true });
      writeFileSync(path, name.startsWith("bin/") ? `#!/bin/sh\n${text}\n` : text, { mode: 0o755 });
    }
    execFileSync("tar", ["-czf", archivePath(version), "shop"], { cwd: place.directory });
    return version;
  }

  function configure(
    hosts: readonly LabHost[],
    body = `rollout { batch = 1 }\n${moduleCall}`,
    others = "",
  ): void {
    const addresses = hosts.map(({ name, address }) => `${name} = "${address}"`).join(", ");
    place.write(
      "main.circuit.hcl",
      `variable "release" { type = string }
${others}
circuit "web" {
  hosts = { ${addresses} }
  ssh = { user = "deploy", become = true }
  ${body.replace("timeout = 30", "timeout = 5")}
}`,
    );
  }

  const onHosts = (script: string, hosts: readonly LabHost[] = lab.hosts) =>
    Promise.all(hosts.map(async (host) => (await host.must(script)).trim()));
  const served = (hosts?: readonly LabHost[]) => onHosts("busybox wget -qO- http://localhost:8080/", hosts);
  const countMigrations = async (version: string) =>
    (await onHosts("cat /srv/shop/shared/log/migrations 2>/dev/null || :"))
      .flatMap((log) => log.split("\n"))
      .filter((line) => line === version).length;

  /** Applies a version, and checks that the hosts serve it and that the next plan is empty. */
  async function deploy(version: string, args: readonly string[] = [], hosts?: readonly LabHost[]) {
    const output = await place.apply(`-var=release=${version}`, ...args);
    expect(await served(hosts)).toEqual((hosts ?? lab.hosts).map(() => version));
    await onHosts("busybox wget -qO- http://localhost:8080/health", hosts);
    await place.expectSettled(`-var=release=${version}`, ...args);
    return output;
  }
  const failToDeploy = (version: string, ...args: readonly string[]) =>
    place.run(1, "apply", "-auto-approve", `-var=release=${version}`, ...args);

  beforeAll(async () => {
    place = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-release-")), lab.lab);
    place.write("shop.service", unit);
    await onHosts(`mkdir /srv/fail; ${unpackScript("curl")}`);
    configure(lab.hosts);
  }, 120_000);
  afterAll(() => rmSync(place.directory, { recursive: true, force: true }));

  test("deploys two releases with one migration each, and rolls back as the README shows", async () => {
    expect(await deploy(pack("1.4"))).not.toContain("Warning:");
    pack("1.5");
    rmSync(archivePath("1.4"));
    await place.follow("circuits/release");
    expect(await served()).toEqual(["1.4", "1.4"]);
    expect([await countMigrations("1.4"), await countMigrations("1.5")]).toEqual([1, 1]);
    await place.expectSettled("-var=release=1.4");
  });

  test("switches only the second host to a release that has been migrated", async () => {
    await place.apply("-var=release=1.5", `-limit=${lab.hosts[1].name}`);
    expect(await served()).toEqual(["1.4", "1.5"]);
    expect(await deploy("1.5")).not.toContain(`restart on ${lab.hosts[1].name}`);
    expect(await countMigrations("1.5")).toBe(1);
  });

  const engines = withTitles(findEngines()).map(
    ([title, { program }]) => [title, [`-engine=${program}`]] as const,
  );
  const allEngines = [["the embedded engine", []] as const, ...engines];
  describe.each(allEngines)("%s", (title, args) => {
    const prefix = title.replace(/\W/g, "");
    let good = `${prefix}-0`;
    beforeAll(async () => {
      configure(lab.hosts);
      await deploy(pack(good), args);
    }, 300_000);

    /** Makes one phase fail on the first host, and returns a function that removes the cause. */
    async function breakPhase(phase: string, version: string): Promise<() => Promise<unknown>> {
      const path = archivePath(version);
      if (phase !== "extraction") {
        await lab.hosts[0].must(`touch /srv/fail/${phase}-${version}`);
        return () => lab.hosts[0].must("rm /srv/fail/*");
      }
      renameSync(path, `${path}.intact`);
      writeFileSync(path, readFileSync(`${path}.intact`).subarray(0, 200));
      return async () => renameSync(`${path}.intact`, path);
    }

    test.each(["extraction", "build", "migration", "restart", "health"])(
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

    test("does not migrate again when the first host is removed or a new host comes first", async () => {
      const [first, second] = lab.hosts;
      const version = pack(`${prefix}-hosts`);
      await deploy(version, args);
      configure([second]);
      await deploy(version, args, [second]);
      expect(await countMigrations(version)).toBe(1);
      await first.must("systemctl stop shop; rm -r /srv/shop");
      const next = pack(`${prefix}-hosts2`);
      await place.apply(`-var=release=${next}`, ...args);
      configure(lab.hosts);
      await deploy(next, args);
      expect(await countMigrations(next)).toBe(1);
    });

    test("switches no host before the migration, without a rollout or with -limit", async () => {
      configure(lab.hosts, moduleCall);
      const before = await served();
      const version = pack(`${prefix}-barrier`);
      expect(await failToDeploy(version, `-limit=${lab.hosts[1].name}`, ...args)).toMatch(
        args.length === 0 ? /"shop\/migrate", which is not selected/ : /would exceed the selection.*migrate/s,
      );
      for (const phase of ["build", "migration"]) {
        const repair = await breakPhase(phase, version);
        await failToDeploy(version, ...args);
        expect(await served()).toEqual(before);
        await repair();
      }
      for (const { name } of lab.hosts)
        await place.apply(`-var=release=${version}`, `-limit=${name}`, ...args);
      expect(await served()).toEqual([version, version]);
      expect(await countMigrations(version)).toBe(1);
    });

    test("does not drain the remaining host when the migrating host is removed", async () => {
      const version = pack(`${prefix}-leaving`);
      const actions = ["before", "after"].map(
        (phase) => `${phase} "${phase}" {\ncommand { run = "echo \${host.name} >>/srv/${phase}" }\n}`,
      );
      const body = `rollout { batch = 1 }\nmaintenance "pool" {\n${actions.join("\n")}\n}\n${moduleCall}`;
      configure(lab.hosts, body);
      await deploy(version, args);
      await onHosts("rm -f /srv/before");
      configure([lab.hosts[1]], body);
      await deploy(version, args, [lab.hosts[1]]);
      expect(await onHosts("cat /srv/before 2>/dev/null; true")).toEqual([lab.hosts[0].name, ""]);
    });

    test("runs the health check as the owner, who can modify the release", async () => {
      const check = 'health_check = { command = "id -un >/srv/shop/shared/log/checked-by" }';
      configure(lab.hosts, moduleCall!.replace(/health_check .*/, check));
      await place.apply(`-var=release=${pack(`${prefix}-owner`)}`, ...args);
      expect(await onHosts("cat /srv/shop/shared/log/checked-by")).toEqual(["www-data", "www-data"]);
    });

    test("switches no host if the module is disabled on the host that would migrate", async () => {
      const condition = `when = host.name != "${lab.hosts[0].name}"\nsource`;
      configure(lab.hosts, moduleCall!.replace(/source(?= += "conn3x\/\/release")/, condition));
      const readLink = () => lab.hosts[1].must("readlink /srv/shop/current");
      const before = await readLink();
      expect(await failToDeploy(pack(`${prefix}-disabled`), ...args)).toContain("has not run");
      expect(await readLink()).toBe(before);
    });
  });

  test.each(allEngines)(
    "%s deploys and rolls back behind HAProxy without a failed request",
    async (title, args) => {
      const [first, second] = lab.hosts;
      const servers = lab.hosts.map(({ name, address }) => `${name} = "${address}:8080"`).join(", ");
      const balancer = `circuit "balancer" {
  hosts = { lb1 = "${first.address}" }
  ssh = { user = "deploy", become = true }
  module "haproxy" {
    source = "conn3x//haproxy"
    services = { shop = { port = 80, check_interval = "500ms", servers = { ${servers} } } }
  }
}`;
      configure(lab.hosts, `${maintenance}${moduleCall}`, balancer);
      const [good, bad] = ["good", "bad"].map((name) => pack(`${title.replace(/\W/g, "")}-${name}`));
      await deploy(good!, args);
      const request = () =>
        fetch(`http://${first.address}/`, { headers: { connection: "close" } }).then(
          ({ status }) => status,
          () => 0,
        );
      const requests: Promise<number>[] = [];
      const timer = setInterval(() => requests.push(request()), 100);
      onTestFinished(() => clearInterval(timer));
      // The rollback must start with the second host, because the first one is the only host in service.
      await second.must(`touch /srv/fail/restart-${bad}`);
      await failToDeploy(bad!, ...args);
      expect(await served([first])).toEqual([bad]);
      await deploy(good!, args);
      clearInterval(timer);
      expect(new Set(await Promise.all(requests))).toEqual(new Set([200]));
      expect(await first.must("haproxy-server status | grep -c UP$")).toBe("2\n");
    },
  );

  test("plain OpenTofu deploys, prunes and rolls back a static site from a URL", async () => {
    const site = createLabProject(join(place.directory, "site"), lab.lab);
    const [host] = lab.hosts;
    await host.must(`mkdir -p /srv/www && cd /srv/www && for v in 1 2 3; do echo $v >page; tar -cf $v.tar page; done
sha256sum *.tar >SUMS; systemd-run -q -u files busybox httpd -f -p 8081 -h /srv/www`);
    site.write(
      "main.circuit.hcl",
      `variable "release" { type = string }
circuit "site" {
  hosts = { web1 = "${host.address}" }
  ssh = { user = "deploy", become = true }
  module "site" {
    source = "conn3x//release"
    path = "/srv/site"
    release = var.release
    owner = "root"
    archive = { url = "http://localhost:8081/\${var.release}.tar", checksum_url = "http://localhost:8081/SUMS" }
    migrate = "cat page >>/srv/site/migrations"
    keep = 2
  }
}`,
    );
    await site.run(0, "compile");
    const provider = { directory: join(repositoryRoot, "dist/provider") };
    const tofu = openWorkspace({ engine: findEngines()[0]!, directory: site.directory, files: {}, provider });
    expect(await tofu.run(["get"])).toMatchObject({ status: 0 });
    const apply = async (version: string) =>
      expect(await tofu.apply(`-var=release=${version}`)).toMatchObject({ status: 0, stderr: "" });
    for (const version of ["1", "2", "3"]) await apply(version);
    await host.must("systemctl stop files");
    await apply("2");
    expect(
      await host.must("cd /srv/site; echo $(cat current/page) / $(ls releases) / $(cat migrations)"),
    ).toBe("2 / 2 3 / 1 2 3\n");
    expect(await tofu.plan("-var=release=2")).toMatchObject({ status: 0 });
  });

  test("rebuilds and restarts a current release that was deleted from the host", async () => {
    configure(lab.hosts);
    await deploy(pack("2"));
    await lab.hosts[0].must("rm -r /srv/shop/releases/2");
    await deploy("2");
    expect(await countMigrations("2")).toBe(1);
  });

  test("keeps the shared data and the running release when the module is removed", async () => {
    await onHosts("echo photo >/srv/shop/current/public/uploads/a");
    const before = await onHosts("find /srv/shop | sort");
    configure(lab.hosts, moduleCall!.replace(/notify = .*/s, "}"));
    await deploy((await served())[0]!);
    expect(await onHosts("find /srv/shop | sort")).toEqual(before);
  });
});
