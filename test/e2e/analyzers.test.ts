/** Tests analyzers on real hosts. Every engine's plan must produce the same findings, and none may leak a secret. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../engines/engine.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { createWebFixture } from "../support/web-fixture.ts";
import { conn3x } from "./conn3x.ts";

const module = `variable "secret" {}
circuit "db" {
  step "config" {
    file {
      path    = "/srv/note"
      content = var.secret
      mode    = "0666"
    }
    notify = [handler.restart]
  }
  handler "restart" {
    command { run = "true || systemctl restart postgresql" }
  }
}
`;

const spy = `import { appendFileSync } from "node:fs";
export const rules = [{ id: "r", description: "Nothing", analyze: (all) => appendFileSync("seen", JSON.stringify(all)) }];`;

describeLab("analyzers", () => {
  const { directory, write, hosts, login } = createWebFixture(labHosts(2));
  const path = (name: string) => join(directory(), name);

  function configure(more = ""): void {
    mkdirSync(path("db"), { recursive: true });
    writeFileSync(path("db/main.circuit.hcl"), module);
    writeFileSync(path("spy.mjs"), spy);
    write(`variable "percent" {
  type    = number
  default = 50
}
variable "given" {
  default   = "s3cret-1"
  sensitive = true
}
analyzer "rollout" { max_changed_percent = var.percent }
circuit "web" {
  hosts = { web1 = "${hosts()[0].address}", web2 = "${hosts()[1].address}" }
  ${login()}
  ${more}
  module "db" {
    source = "./db"
    secret = var.given
  }
}
`);
  }

  const engines = withTitles(findEngines()).map(([title, { program }]) => [title, program]);
  describe.each([["embedded", "embedded"], ...engines])("%s", (_, engine) => {
    /** Runs a command line and returns its exit code, followed by the rules of all findings that are not allowed. */
    async function run(line: string): Promise<readonly unknown[]> {
      const [command = "", ...rest] = line.split(" ");
      const { status, output } = await conn3x(
        directory(),
        command,
        `-engine=${engine}`,
        "-analyzer=spy.mjs",
        "-findings=found",
        ...rest,
      );
      const { complete, findings } = JSON.parse(readFileSync(path("found"), "utf8"));
      expect(complete, output).toBe(true);
      expect(readFileSync(path("seen"), "utf8").match(/.{0,200}(?:s3cret|czNjcmV0)/g)).toBeNull();
      const all: readonly { rule: string; allowed: string | null }[] = findings;
      return [status, ...all.filter(({ allowed }) => allowed === null).map(({ rule }) => rule)];
    }

    test.runIf(engine === "embedded")("findings in a module stop an apply", async () => {
      configure();
      expect(await run("apply -auto-approve -analyzer=security")).toEqual([
        1,
        "security/unencrypted-state",
        "security/world-writable",
        "rollout/database-restart",
        "rollout/fleet-share",
      ]);
      await hosts()[0].must("test ! -e /srv/note");
    });

    test("analyzes saved plans, partial runs, rollouts and destroy", { timeout: 600_000 }, async () => {
      configure('allow_findings = { "rollout/database-restart" = "Not in use yet." }');
      expect(await run("plan -out=saved")).toEqual([1, "rollout/fleet-share"]);
      expect(existsSync(path("saved"))).toBe(false);
      expect(await run("plan -out=saved -var=percent=100")).toEqual([0]);
      expect(await run("apply -analyzer=security saved")).toEqual([
        1,
        "security/unencrypted-state",
        "security/world-writable",
      ]);
      expect(await run("apply saved")).toEqual([0]);

      await hosts()[0].must("echo s3cret-2 > /srv/note");
      configure();
      expect(await run("plan -var=given=s3cret-3 -limit=web1")).toEqual([0]);
      configure("rollout { batch = 1 }");
      expect(await run("plan -var=given=s3cret-3")).toEqual([1, "rollout/fleet-share"]);
      expect(await run("destroy -auto-approve")).toEqual([1, "rollout/fleet-share"]);
      await hosts()[1].must("test -e /srv/note");
    });
  });
});
