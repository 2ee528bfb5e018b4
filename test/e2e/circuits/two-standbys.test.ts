/** Tests `conn3x//postgresql` with a primary and two standbys, down to a single server. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createServerProject } from "./server-project.ts";

const sql = (host: LabHost, text: string) =>
  host.must(`cd /; runuser -u postgres -- psql -XAtq -c "${text}"`);

describeLab("replication with two standbys", { timeout: 1_200_000 }, () => {
  const lab = labHosts(3);

  test("lowers a limit, fails over, and ends the replication", async () => {
    const [web1, web2, web3] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    const configure = (
      primary: string | undefined,
      connections: number,
      hosts: readonly LabHost[] = lab.hosts,
    ) =>
      project.configure(
        `module "postgresql" {
          source               = "conn3x//postgresql"
          major_version        = 15
          listen               = ["*"]
          settings             = { max_connections = ${connections} }
          replication          = ${primary === undefined ? "null" : `{ primary = "${primary}" }`}
          replication_password = "HUSH"
        }`,
        hosts,
      );
    project.write(
      "switchover.circuit.hcl",
      `variable "lossy" { default = false }
      procedure "switchover" {
        hosts = circuit.web.hosts
        module "switchover" {
          source           = "conn3x//postgresql_switchover"
          primary          = "web2"
          accept_data_loss = var.lossy
        }
      }\n`,
    );
    const countStandbys = (primary: LabHost) =>
      expect.poll(() => sql(primary, "SELECT count(*) FROM pg_stat_replication"), { timeout: 60_000 });

    configure("web1", 200);
    await project.apply();
    configure("web1", 50);
    await project.apply();
    for (const host of lab.hosts) expect(await sql(host, "SHOW max_connections")).toBe("50\n");

    await web3.must("systemctl stop postgresql@15-main");
    expect(await project.run(1, "procedure", "switchover", "-auto-approve")).toContain("No answer from web3");
    await sql(web1, "CREATE TABLE still_writable ()");
    await web3.must("systemctl start postgresql@15-main");
    await countStandbys(web1).toBe("2\n");

    await web1.stop();
    await project.run(0, "procedure", "switchover", "-auto-approve", "-limit=!web1", "-var=lossy=true");
    await countStandbys(web2).toBe("1\n");
    // Only the empty cluster from before the first copy has been set aside.
    expect(await web3.must("ls -d /var/lib/postgresql/15/main.kept-* | wc -l")).toBe("1\n");

    await web1.start();
    configure("web2", 50, [web2]);
    await project.apply();
    await countStandbys(web2).toBe("0\n");

    configure(undefined, 50, [web2]);
    await project.apply();
    await web2.must(
      "systemctl restart postgresql@15-main; [ ! -e /etc/postgresql-common/replicator.pgpass ]",
    );
    await sql(web2, "TABLE still_writable");
    await project.expectSettled();
  });
});
