/** Tests roles of the postgresql module that are members of each other. The server is the oracle. */
import { beforeAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const lab = labHosts(1);
const tofu = findEngines().find(({ name }) => name === "tofu");

const query = async (sql: string) =>
  (await lab.hosts[0]!.must(`cd /; runuser -u postgres -- psql -Atc "${sql}"`)).trim();

/** Each member sorts before its group. */
const declareRoles = (prefix: string) => `module "db" {
  source        = "conn3x//postgresql"
  major_version = 15
  roles = {
    ${prefix}_app    = { member_of = ["${prefix}_editor"] }
    ${prefix}_editor = { member_of = ["${prefix}_reader"], login = false }
    ${prefix}_reader = { login = false }
  }
}`;

async function expectMemberships(prefix: string, options = ""): Promise<void> {
  const { run } = createCircuitFixture(lab, declareRoles(prefix));
  await run(`apply -auto-approve${options}`);
  expect(await query(`SELECT pg_has_role('${prefix}_app', '${prefix}_reader', 'member')`)).toBe("t");
  await run(`plan -detailed-exitcode${options}`);
}

describeLab("the postgresql module", () => {
  beforeAll(async () => {
    await lab.hosts[0]!.reset();
    await lab.hosts[0]!.must("echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean");
  });

  test("creates roles and their groups in one apply", () => expectMemberships("shop"), 300_000);

  test.skipIf(!tofu)(
    "creates roles and their groups in one apply with OpenTofu",
    () => expectMemberships("blog", ` -engine=${tofu!.program}`),
    300_000,
  );
});
