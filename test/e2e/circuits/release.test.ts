/** Tests deployments with `conn3x//release`, using the module call in its README. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, repositoryRoot } from "./lab-project.ts";
import { createReleaseFixture, maintenance, moduleCall } from "./release-fixture.ts";

describeLab("conn3x//release", { timeout: 600_000 }, () => {
  const lab = labHosts(2);
  const { place, archivePath, pack, configure, onHosts, served, countMigrations, deploy, failToDeploy } =
    createReleaseFixture(lab);

  test("deploys two releases with one migration each, and rolls back as the README shows", async () => {
    expect(await deploy(pack("1.4"))).not.toContain("Warning:");
    pack("1.5");
    rmSync(archivePath("1.4"));
    await place().follow("circuits/release");
    expect(await served()).toEqual(["1.4", "1.4"]);
    expect([await countMigrations("1.4"), await countMigrations("1.5")]).toEqual([1, 1]);
    await place().expectSettled("-var=release=1.4");
  });

  test("switches only the second host to a release that has been migrated", async () => {
    await place().apply("-var=release=1.5", `-limit=${lab.hosts[1].name}`);
    expect(await served()).toEqual(["1.4", "1.5"]);
    expect(await deploy("1.5")).not.toContain(`restart on ${lab.hosts[1].name}`);
    expect(await countMigrations("1.5")).toBe(1);
  });

  test("deploys and rolls back behind HAProxy without a failed request", async () => {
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
    const [good, bad] = [pack("good"), pack("bad")];
    await deploy(good);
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
    await failToDeploy(bad);
    expect(await served([first])).toEqual([bad]);
    await deploy(good);
    clearInterval(timer);
    expect(new Set(await Promise.all(requests))).toEqual(new Set([200]));
    expect(await first.must("haproxy-server status | grep -c UP$")).toBe("2\n");
  });

  test("plain OpenTofu deploys, prunes and rolls back a static site from a URL", async () => {
    const site = createLabProject(join(place().directory, "site"), lab.lab);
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

  test("keeps the shared data and the running release when the module is removed", async () => {
    configure(lab.hosts);
    await deploy(pack("2"));
    await onHosts("echo photo >/srv/shop/current/public/uploads/a");
    const before = await onHosts("find /srv/shop | sort");
    configure(lab.hosts, moduleCall!.replace(/notify = .*/s, "}"));
    await deploy((await served())[0]!);
    expect(await onHosts("find /srv/shop | sort")).toEqual(before);
  });
});
