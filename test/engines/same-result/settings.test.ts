/** Tests that OpenTofu and Terraform follow each setting of a circuit, or refuse the plan. */
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../../support/program.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import { file, logged, login, openFleet } from "./local-fleet.ts";

const open = providerWorkspaces();
const circuit = (name: string, ...items: readonly string[]) =>
  `circuit "${name}" {\n${login}\n${items.join("\n")}\n}\n`;

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  test.each(["embedded", "driven", "plain"] as const)(
    "%s: retries a step before it restores",
    async (runner) => {
      const fleet = openFleet(engine, open(engine, {}), runner);
      const flaky = `step "flaky" {
      command { run = "echo try >>\${path.cwd}/\${host.name}.log; test $(wc -l <\${path.cwd}/\${host.name}.log) = 3" }
      retries { interval = "10ms" }
    }`;
      const handler = `handler "reload" {\nrestore_on_failure = true\n${logged("reload")}\n}`;
      await fleet.apply(circuit("web", file("a", "1", "notify = [handler.reload]"), flaky, handler));
      expect(fleet.takeLogs()).toEqual(Array(3).fill("try try try reload"));
      expect(fleet.readAll("a")).toEqual(["1", "1", "1"]);
    },
  );

  test.each(["driven", "plain"] as const)(
    "%s: refuses only changes that need the embedded engine",
    async (runner) => {
      const workspace = open(engine, {});
      const [fleet, embedded] = [
        openFleet(engine, workspace, runner),
        openFleet(engine, workspace, "embedded"),
      ];
      const text = (a: string, b: string, keys: string) =>
        circuit(
          "web",
          file("a", a),
          file("b", b, "ignore_errors = true"),
          `step "loop" {\nfor_each = toset(split("", "${keys}"))\nsequential = true\n${logged("${each.key}")}\n}`,
        );
      await embedded.apply(text("1", "1", "xy"));
      expect(await fleet.apply(text("2", "2", "xy"), 1)).toContain("Unsupported setting ignore_errors");
      expect(await fleet.apply(text("2", "1", "vwxy"), 1)).toContain("Unsupported setting sequential");
      expect(fleet.readAll("a")).toEqual(["1", "1", "1"]);
      await fleet.apply(text("2", "1", "xyz"));
      expect(fleet.takeLogs()).toEqual(Array(3).fill("x y z"));
    },
  );

  test("warns in a plain plan about a command whose state is lost, and not about an added one", async () => {
    const fleet = openFleet(engine, open(engine, {}), "plain");
    const text = (...names: string[]) =>
      circuit("web", file("a", "1"), ...names.map((name) => `step "${name}" {\n${logged(name)}\n}`));
    const warning = "Command may already have run";
    expect(await fleet.apply(text("seed"))).not.toContain(warning);
    expect(await fleet.apply(text("seed", "added"))).not.toContain(warning);
    fleet.remove("terraform.tfstate");
    fleet.remove("terraform.tfstate.backup");
    expect(await fleet.apply(text("seed"))).toContain(warning);
  });

  test("refuses a plain plan that changes more hosts than the first batch", async () => {
    const module = `variable "v" {}\ncircuit "m" {\n${file("m", "${var.v}")}\n}`;
    const workspace = open(engine, { "m/main.circuit.hcl": module });
    const fleet = openFleet(engine, workspace, "plain");
    const text = (version: string, base: string, last = file("last", "1")) =>
      circuit("base", base) +
      circuit(
        "web",
        'depends_on = [circuit.base]\nrollout { batch = ["67%", 1] }',
        `module "m" {\nsource = "./m"\nv = ${version}\n}`,
        last,
      );
    await fleet.apply(text("1", file("base", "1")));
    const refusal = 'Circuit "web" starts its rollout with 2 hosts';
    expect(await fleet.apply(text("2", file("base", "2")), 1)).toContain(refusal);
    expect((await workspace.apply("-refresh-only")).status).toBe(0);
    expect(await fleet.apply(text("1", file("base", "2"), ""), 1)).toContain(refusal);
    expect([fleet.readAll("base"), fleet.readAll("m")]).toEqual(Array(2).fill(["1", "1", "1"]));
    await fleet.apply(text('host.name == "h3" ? 1 : 2', file("other", "1")));
    expect(fleet.readAll("m")).toEqual(["2", "2", "1"]);
    workspace.write("provider.tf", 'provider "conn3x" { ignore_rollouts = true }');
    await fleet.apply(text("3", ""));
    expect(fleet.readAll("m")).toEqual(["3", "3", "3"]);
    fleet.remove("provider.tf");
    await fleet.apply(text("3", ""), 0, "-destroy");
    expect(fleet.readAll("m")).toEqual(["", "", ""]);
  });

  test("does not count new hosts towards the first batch of a plain plan", async () => {
    const fleet = openFleet(engine, open(engine, {}), "plain");
    const text = (version: string) => circuit("web", "rollout { batch = 1 }", file("a", version));
    await fleet.apply(text("1").replace(', h2 = "h2", h3 = "h3"', ""));
    await fleet.apply(text("2"));
    expect(fleet.readAll("a")).toEqual(["2", "2", "2"]);
  });

  test("lets -var override terraform.tfvars under -engine", async () => {
    const fleet = openFleet(engine, open(engine, { "terraform.tfvars": 'v = "file"\nn = [1]' }), "driven");
    const variables = 'variable "v" {}\nvariable "n" { type = set(number) }\n';
    await fleet.apply(
      variables + circuit("web", file("a", "${var.v}${sum(var.n)}")),
      0,
      "-var=v=option",
      '-var=n=["2", 3]',
    );
    expect(fleet.readAll("a")).toEqual(Array(3).fill("option5"));
  });

  test("refuses to ignore the rollout of a circuit in a child module", async () => {
    const module = `variable "v" {}\n${circuit("web", "rollout {}", file("a", "${var.v}"))}`;
    const fleet = openFleet(engine, open(engine, { "m/main.circuit.hcl": module }), "plain");
    const text = (version: number) => `module "m" {\nsource = "./m"\nv = ${version}\n}`;
    await fleet.apply(text(1));
    expect(await fleet.apply(text(2), 1)).toContain('Circuit "web" starts its rollout with 1 host');
  });

  test("refuses circuits without an order if they share a host, even if only the plan shows that", async () => {
    const workspace = open(engine, {});
    const fleet = openFleet(engine, workspace, "plain");
    const text = (answer = "") =>
      `variable "app" { type = string }\n${circuit("base", file("base", "1"))}circuit "app" {
        hosts = { for name in [var.app] : name => name }
        ssh { transport = "local" }
        ${answer}
        ${file("app", "1")}
      }`;
    const advice = "Add depends_on = [circuit.base]";
    expect(await fleet.apply(text(), 1, "-var=app=h1")).toContain(advice);
    expect(await openFleet(engine, workspace, "driven").apply(text(), 1, "-var=app=h1")).toContain(advice);
    expect(fleet.readAll("base")).toEqual(["", "", ""]);
    await fleet.apply(text(), 0, "-var=app=h4");
    await fleet.apply(text("depends_on = [circuit.base]"), 0, "-var=app=h1");
    await fleet.apply(text("concurrent = true"), 0, "-var=app=h1");
    workspace.write(
      "main.circuit.hcl",
      circuit("base", file("base", "1")) + circuit("app", file("app", "1")),
    );
    const compiled = await program.run(["compile"], { cwd: workspace.directory });
    expect(compiled).toMatchObject({ status: 1, stderr: expect.stringContaining("have no order") });
  });
});
