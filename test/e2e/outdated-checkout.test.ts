/** Tests that no engine lets an old checkout restore the account of an administrator who was offboarded. */
import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { findEngines } from "../engines/engine.ts";
import { describeLab } from "../support/lab/for-tests.ts";
import { builtProgram } from "../support/program.ts";
import { createTwins, hasPostgres, renderCircuit, renderStep, useTwinServers } from "./fleet/twin-fixture.ts";

const renderAccount = (state: string) =>
  renderCircuit("web", renderStep("carol", "user", `name = "carol" ; state = "${state}"`));

describeLab("an outdated checkout", { timeout: 300_000 }, () => {
  describe.skipIf(!hasPostgres)("with a state in PostgreSQL", () => {
    const servers = useTwinServers();

    test.for(["embedded", "sharded", ...findEngines().map(({ program }) => program)])(
      "is refused by the engine %s",
      async (engine) => {
        const { single, sharded, write } = await createTwins(servers);
        const { directory: cwd, hosts } = engine === "sharded" ? sharded : single;
        const env = { CI: "true", PG_CONN_STR: servers.postgres.connection };
        const git = (...args: readonly string[]) =>
          execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@b", ...args], { cwd, stdio: "pipe" });
        const apply = async (status: number, ...options: readonly string[]) => {
          const selected = engine === "sharded" ? [] : [`-engine=${engine}`];
          const outcome = await builtProgram.run(["apply", "-auto-approve", ...selected, ...options], {
            cwd,
            env,
          });
          expect(outcome.status, outcome.stdout + outcome.stderr).toBe(status);
          return outcome.stdout + outcome.stderr;
        };
        const hasAccount = async () => (await hosts.web1.must("getent passwd carol || :")) !== "";
        git("init", "-q");
        for (const state of ["present", "absent"]) {
          write(renderAccount(state));
          git("add", "*.hcl");
          git("commit", "-qm", state);
          await apply(0);
        }
        git("checkout", "-q", "HEAD^");
        const refused = await apply(1);
        expect(refused).toContain("web / carol on 2 hosts");
        expect(await hasAccount()).toBe(false);
        await apply(0, "-allow-outdated");
        expect(await hasAccount()).toBe(true);
      },
    );
  });
});
