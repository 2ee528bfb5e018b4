/** @module The law for every kind that grants access: removing a step ends the access that it declared, under every engine. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, type Runner, renderCircuit } from "../engines/changing-hosts.ts";
import type { AccessCase } from "./revocation-cases.ts";

const origins = ["created", "adopted"] as const;
type Origin = (typeof origins)[number];

/** The ways to remove an instance. With `keep`, its step sets `on_remove = "keep"` and is deleted. */
const ways = ["step", "key", "when", "module", "keep"] as const;
type Way = (typeof ways)[number];

/** Defines the tests of the law. All of them share one host, so each one uses its own names. */
export function defineRevocationTests(setUp: string, cases: readonly AccessCase[]): void {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0].must(`set -e\n${setUp}`), 600_000);
  let count = 0;

  async function grantAccess(runner: Runner, selected: readonly Way[]) {
    const [web] = lab.hosts;
    const project = createProject(runner);
    const suffix = count++;
    const toName = ({ prefix }: AccessCase, way: Way, origin: string) =>
      `${prefix}_${way}_${origin}${suffix}`;
    const instances = cases.flatMap((one) =>
      selected.flatMap((way) =>
        origins.map((origin) => ({ ...one, way, origin, name: toName(one, way, origin) })),
      ),
    );
    for (const { prefix, name, origin, prepare, grant } of instances) {
      await web.must(`set -e\n${prepare?.(name) ?? ""}\n${origin === "adopted" ? grant(name) : ""}`);
      if (prefix === "key")
        writeFileSync(join(project.directory, `${name}.pub`), await web.must(`cat /srv/keys/${name}.pub`));
    }
    const renderSteps = (way: Way, isRemoved = false) =>
      !selected.includes(way) || (isRemoved && way !== "key" && way !== "when")
        ? ""
        : cases
            .map(
              (one) => `step "${one.prefix}_${way}" {
                for_each = toset(${JSON.stringify(isRemoved && way === "key" ? [] : origins)})
                ${way === "when" ? `when = ${!isRemoved}` : way === "keep" ? 'on_remove = "keep"' : ""}
                ${one.block.replaceAll("local.name", () => `"${toName(one, way, "${each.key}")}"`)}
              }\n`,
            )
            .join("");
    mkdirSync(join(project.directory, "people"));
    writeFileSync(
      join(project.directory, "people/main.circuit.hcl"),
      `circuit "people" {\n${renderSteps("module")}}\n`,
    );
    async function configure({ isRemoved = false, hasHost = true } = {}) {
      const call =
        selected.includes("module") && !isRemoved ? 'module "people" { source = "./people" }\n' : "";
      const steps = ways.flatMap((way) => (way === "module" ? call : renderSteps(way, isRemoved))).join("");
      await project.configure(renderCircuit(lab.lab, hasHost ? { web } : {}), { steps });
      if (runner.isPlain) await project.run(["get"]);
    }
    /** Asserts that the access of exactly the selected instances works. */
    async function expectAccess(works: (instance: AccessCase & { way: Way; origin: Origin }) => boolean) {
      // sshd drops connections if more than ten logins are pending.
      const probes = instances.map(
        ({ name, probe }, index) =>
          `{ (${probe(name)}) >/dev/null 2>&1 && echo ${name}; } &${(index + 1) % 8 === 0 ? " wait" : ""}`,
      );
      const working = (await web.must(`${probes.join("\n")}\nwait`)).split("\n").filter(Boolean);
      expect(working.sort()).toEqual(
        instances
          .filter(works)
          .map(({ name }) => name)
          .sort(),
      );
    }
    await expectAccess(({ origin }) => origin === "adopted");
    await configure();
    await project.converge();
    await expectAccess(() => true);
    return { project, configure, expectAccess };
  }

  describe.each(listRunners("embedded", "cli", "plain"))("$title", { timeout: 900_000 }, (runner) => {
    test("removing a step ends its access, and declaring it again restores the access", async () => {
      const { project, configure, expectAccess } = await grantAccess(runner, ways);
      async function remove() {
        await configure({ isRemoved: true });
        expect((await project.converge()).output).toMatch(/access will be revoked/i);
        await expectAccess(
          ({ way, origin, isLogin }) => way === "keep" || (origin === "adopted" && isLogin === true),
        );
      }
      await remove();
      await configure();
      await project.converge();
      await expectAccess(() => true);
      // An account that a removal has locked must still count as created.
      if (runner.engine === undefined) await remove();
    });

    test.each(["a destroy", "the removal of the host"])(
      "%s locks no account, and keeps adopted access",
      async (event) => {
        const { project, configure, expectAccess } = await grantAccess(runner, ["module"]);
        if (event !== "a destroy") await configure({ hasHost: false });
        const { status, output } = await project.run([
          event === "a destroy" ? "destroy" : "apply",
          "-auto-approve",
        ]);
        expect(status, output).toBe(0);
        expect(output).not.toMatch(/access will be revoked/i);
        expect(output).toContain(`${cases[1]!.prefix}_module_adopted`);
        await expectAccess(({ origin, isKept }) => origin === "adopted" || isKept === true);
      },
    );
  });
}
