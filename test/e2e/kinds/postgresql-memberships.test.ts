/** Tests memberships against PostgreSQL 17, where each one has its own grantor and INHERIT option. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { quote } from "../../../src/host/shell/script.ts";
import { psql } from "../../contract/database-cases.ts";
import { programCache, reportMissingProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createStepRunner, type Steps } from "../claims/step-runner.ts";

const installation = join(programCache, "postgresql-17");
const isInstalled = existsSync(installation) || reportMissingProgram("PostgreSQL 17");

describeLab("memberships in PostgreSQL 17", { timeout: 120_000 }, () => {
  const lab = labHosts(1);
  const sql = (text: string) => lab.hosts[0].must(psql(text));
  const reads = async (role: string) =>
    (await lab.hosts[0].exec(psql(`SET ROLE ${role}; TABLE orders`))).status === 0;
  const declare = (name: string, settings: string): Steps => ({
    role: ["postgresql_role", `name = "${name}"; ${settings}`],
  });
  const apply = "apply -auto-approve";
  const plan = "plan -detailed-exitcode";

  describe.runIf(isInstalled)("of a role", () => {
    beforeAll(async () => {
      execFileSync("cp", ["-a", `${installation}/.`, join(lab.hosts[0].rootDirectory, "opt/postgresql")]);
      // The programs contain the path of their installation.
      await lab.hosts[0].must(
        `mkdir -p ${quote(programCache)} && chmod o+x /root && ln -s /opt/postgresql ${quote(installation)}`,
      );
      await lab.hosts[0].must(`cd / && useradd -m postgres && ln -s /opt/postgresql/bin/psql /usr/local/bin/ &&
        runuser -u postgres -- /opt/postgresql/bin/initdb -N /home/postgres/data &&
        runuser -u postgres -- /opt/postgresql/bin/pg_ctl -D /home/postgres/data -l /home/postgres/log start`);
      await sql(`CREATE ROLE readers; CREATE TABLE orders (); GRANT SELECT ON orders TO readers;
        CREATE ROLE lead; GRANT readers TO lead WITH ADMIN OPTION`);
    }, 120_000);

    test("follow the setting inherit", async () => {
      await sql("CREATE ROLE heir; GRANT readers TO heir; GRANT readers TO heir GRANTED BY lead");
      const { run } = createStepRunner(lab);
      for (const inherit of [false, true]) {
        const steps = declare("heir", `inherit = ${inherit}`);
        await run(steps, apply);
        expect(await reads("heir")).toBe(inherit);
        await run(steps, plan);
        await sql(`GRANT readers TO heir WITH INHERIT ${!inherit} GRANTED BY lead`);
        await run(steps, plan, 2);
        await run(steps, apply);
        expect(await reads("heir")).toBe(inherit);
        await run(steps, plan);
      }
    });

    test("keep their own option if the step omits inherit", async () => {
      await sql("CREATE ROLE mixed; GRANT readers TO mixed; GRANT pg_monitor TO mixed");
      const { run } = createStepRunner(lab);
      await run(declare("mixed", "connection_limit = 5"), apply);
      await sql("GRANT readers TO mixed WITH INHERIT FALSE");
      const steps = declare("mixed", "connection_limit = 6");
      await run(steps, apply);
      await run(steps, plan);
      expect(await reads("mixed")).toBe(false);
      expect(await sql("SELECT pg_has_role('mixed', 'pg_monitor', 'USAGE')")).toBe("t\n");
    });

    test.each([
      ["unlisted", declare("unlisted", "member_of = []")],
      ["removed", {}],
    ])("are revoked whoever granted them (%s)", async (name, next) => {
      await sql(`CREATE ROLE ${name}; GRANT readers TO ${name}; GRANT readers TO ${name} GRANTED BY lead`);
      const { run } = createStepRunner(lab);
      await run(declare(name, 'member_of = ["readers"]'), apply);
      expect(await reads(name)).toBe(true);
      await run(next, apply);
      expect(await reads(name)).toBe(false);
    });

    test("are named by a grant if they only allow SET ROLE", async () => {
      await sql("CREATE ROLE actor; GRANT readers TO actor WITH INHERIT FALSE");
      const { run } = createStepRunner(lab);
      const settings = 'role = "actor"; database = "postgres"; on = "all_tables"; privileges = []';
      const steps: Steps = { grant: ["postgresql_grant", settings] };
      await run(steps, apply);
      expect(JSON.stringify(await run(steps, plan))).toContain("SELECT through readers");
      await sql("GRANT readers TO actor WITH SET FALSE");
      expect(await run(steps, plan)).toEqual([]);
    });
  });
});
