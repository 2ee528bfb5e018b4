/**
 * Tests the protection of data under every engine, with PostgreSQL as the example. The engines treat all kinds alike, so
 * the other kinds run the removal suite only with the embedded engine.
 */
import { beforeAll, describe, expect, test } from "vitest";
import { psql } from "../../contract/database-cases.ts";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { postgresqlCases } from "./cases.ts";
import { defineDataLossPlanTests } from "./plan-suite.ts";
import { setUpRemovalTest, step } from "./removal-fixture.ts";
import { defineRemovalTests } from "./removal-suite.ts";

const database = postgresqlCases[0]!;

describeLab("PostgreSQL data", () => {
  const lab = labHosts(1);
  const must = (script: string) => lab.hosts[0].must(script);
  beforeAll(async () => {
    // Debian's wrapper around psql takes longer than the queries.
    await must(`DEBIAN_FRONTEND=noninteractive apt-get install -y postgresql && systemctl start postgresql &&
ln -s /usr/lib/postgresql/*/bin/psql /usr/local/bin/`);
  }, 500_000);

  describe.for([
    { name: "embedded", flags: [] },
    ...findEngines().map(({ name, program: path }) => ({ name, flags: [`-engine=${path}`] })),
  ])("with the $name engine", ({ flags }) => {
    defineRemovalTests(lab, postgresqlCases, flags);

    test("does not create a missing database that a saved plan adopts", async () => {
      const { configure, run } = setUpRemovalTest(lab, flags);
      await must(psql("CREATE DATABASE moving"));
      configure(step("adopting", database));
      await run("plan -out=saved");
      await must(psql("DROP DATABASE moving"));
      expect(await run("apply saved", 1)).toContain("Missing object to adopt");
      await must(`! { ${psql("DROP DATABASE moving")}; }`);
    });
  });

  defineDataLossPlanTests(lab, database);
});
