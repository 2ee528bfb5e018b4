/** Tests that `conn3x//postgresql` with replication never loses or replaces data, whatever the configuration declares. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createServerProject, enablePackages } from "./server-project.ts";

const sql = (host: LabHost, text: string) =>
  host.must(`cd /; runuser -u postgres -- psql -XAtq shop -c "${text}"`);
const getRole = async (host: LabHost) => (await host.must("postgresql-replication status")).split(" ")[0];
const flatten = (output: string) => output.replace(/[\s│]+/g, " ");

describeLab("replication", { timeout: 1_200_000 }, () => {
  const lab = labHosts(2);

  test("clones, switches over, fails over and rejoins", async () => {
    const [web1, web2] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    const configure = (primary: string, password = "one", note = "1", roles = "shop = {}, report = {}") =>
      project.configure(`module "postgresql" {
        source               = "conn3x//postgresql"
        major_version        = 15
        listen               = ["*"]
        replication          = { primary = "${primary}" }
        replication_password = "HUSH ${password}"
        roles                = { ${roles} }
        passwords            = { shop = "HUSH shop ${password}" }
        databases            = { shop = { owner = "shop" } }
      }
      step "later" {
        file {
          path    = "/etc/later"
          content = "${note}"
        }
      }`);
    project.write(
      "switchover.circuit.hcl",
      `variable "to" { default = "web1" }
      variable "lossy" { default = false }
      procedure "switchover" {
        hosts = circuit.web.hosts
        module "switchover" {
          source           = "conn3x//postgresql_switchover"
          primary          = var.to
          accept_data_loss = var.lossy
        }
      }\n`,
    );
    const switchOver = async (status: number, to: string, ...args: readonly string[]) =>
      flatten(
        await project.run(status, "procedure", "switchover", "-auto-approve", `-var=to=${to}`, ...args),
      );
    const expectRows = (host: LabHost, rows: string) =>
      expect
        .poll(() => sql(host, "SELECT string_agg(n::text, ' ') FROM t"), { timeout: 20_000 })
        .toBe(`${rows}\n`);

    // The first copy is interrupted.
    await web2.must("mkdir -p /var/lib/postgresql/15/main.partial/base; chmod -R 777 /var/lib/postgresql");
    configure("web1");
    expect(await project.apply()).not.toMatch(/HUSH|Warning/);
    await project.expectSettled();
    await sql(web1, "CREATE TABLE t AS SELECT 1 AS n");
    await expectRows(web2, "1");

    configure("web1", "two");
    await project.apply();
    await project.expectSettled();
    await web2.must("PGPASSWORD='HUSH shop two' psql -h localhost -U shop -c '' shop");

    await switchOver(0, "web2");
    await sql(web2, "INSERT INTO t VALUES (2)");
    await expectRows(web1, "1 2");

    // The outdated declaration blocks only the database's steps.
    configure("web1", "two", "2");
    expect(flatten(await project.apply())).toContain('Set replication.primary = "web2"');
    expect(await web1.must("cat /etc/later")).toBe("2");
    configure("web2", "two", "2");
    expect(await project.apply()).not.toContain("Warning");
    await project.expectSettled();

    // The new primary has only received this role from the old one.
    configure("web2", "two", "2", "shop = {}");
    expect(await project.apply()).not.toContain("Warning");
    expect(await sql(web2, "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'report'")).toBe("f\n");

    await web2.stop();
    expect(await switchOver(1, "web1", "-limit=web1")).toMatch(
      /loses the transactions that web2 may have committed after 20/,
    );
    expect(await getRole(web1)).toBe("standby");
    await switchOver(0, "web1", "-limit=web1", "-var=lossy=true");
    await sql(web1, "INSERT INTO t VALUES (3)");

    // Neither its boot nor an apply that still declares it starts the old primary.
    await web2.start();
    await web2.must("until systemctl is-failed -q postgresql@15-main; do sleep 0.2; done");
    await project.run(1, "apply", "-auto-approve", "-limit=web2");
    expect((await web2.exec("pg_isready")).status).toBe(2);
    await switchOver(0, "web1");
    await expectRows(web2, "1 2 3");
    expect(await web2.must("ls -d /var/lib/postgresql/15/main.kept-*/base/1[6-9]??? | wc -l")).toBe("1\n");
    configure("web1", "two", "2");
    await project.apply();

    // A rebuilt primary stays empty until it can be cloned from its successor.
    await web1.reset();
    await web1.must(enablePackages);
    expect(flatten(await project.run(1, "apply", "-auto-approve"))).toContain(
      "Run the switchover procedure for web2",
    );
    expect(await web1.must("cat /etc/later; ls /var/lib/postgresql 2>/dev/null || :")).toBe("2");
    await switchOver(0, "web2", "-limit=web2", "-var=lossy=true");
    configure("web2", "two", "2");
    await project.apply();
    await project.expectSettled();
    await expectRows(web1, "1 2 3");
    // Its empty cluster has never been open to the clients.
    const log = await web1.must("cat /var/log/postgresql/postgresql-15-main.log");
    expect(log).toMatch(/"0\.0\.0\.0".*ready to accept read-only connections/s);
    expect(log).not.toMatch(/"0\.0\.0\.0".*ready to accept connections/s);
  });

  test("leaves servers without replication independent of each other", async () => {
    await Promise.all(lab.hosts.map((host) => host.reset()));
    const project = await createServerProject(lab.lab, lab.hosts);
    project.configure(`order = "host"
      module "postgresql" {
        source        = "conn3x//postgresql"
        major_version = 15
      }`);
    expect(await project.run(0, "plan")).toContain("2 of 2 hosts will change");
  });

  test.each(findEngines().slice(0, 1))("clones a standby under $name", async ({ program }) => {
    const [web1, web2] = lab.hosts;
    await Promise.all(lab.hosts.map((host) => host.reset()));
    const project = await createServerProject(lab.lab, lab.hosts);
    project.configure(`module "postgresql" {
      source               = "conn3x//postgresql"
      major_version        = 15
      listen               = ["*"]
      replication          = { primary = "web1" }
      replication_password = "HUSH"
      roles                = { shop = {} }
      databases            = { shop = { owner = "shop" } }
    }`);
    await project.apply(`-engine=${program}`);
    await project.expectSettled(`-engine=${program}`);
    await sql(web1, "CREATE TABLE t AS SELECT 1 AS n");
    await expect.poll(() => sql(web2, "SELECT n FROM t"), { timeout: 20_000 }).toBe("1\n");
  });
});
