/** Checks each row of the table in docs/reference/lifecycle.md. The results are read from the host. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, renderCircuit } from "./changing-hosts.ts";

interface RemovalEvent {
  /** The external engine that repeats the row. The provider applies the same rules under every engine. */
  readonly repeatedBy?: "plain" | "cli";
  readonly removes?: "condition" | "keys" | "steps" | "host";
  readonly command?: "destroy";
  readonly forgets?: true;
  /** Stops the SSH server. A host that is `gone` is also named in `CONN3X_FORGET_HOSTS`. */
  readonly outage?: "down" | "gone";
}

// Some rows set `forgets` to show that it has no effect on a host that is still listed.
const events: Readonly<Record<string, RemovalEvent>> = {
  "`when` becomes false": { removes: "condition" },
  "A step loses a `for_each` key": { removes: "keys" },
  "The step or module is removed": { removes: "steps", forgets: true, repeatedBy: "plain" },
  "`conn3x destroy`": { command: "destroy", forgets: true },
  "The host is removed": { removes: "host", repeatedBy: "cli" },
  'The host is removed with `on_host_removed = "forget"`, reachable or not': {
    removes: "host",
    forgets: true,
    outage: "down",
  },
  "Any other removal from an unreachable host": { removes: "steps", forgets: true, outage: "down" },
  "The same, if `CONN3X_FORGET_HOSTS` has the host's address": {
    command: "destroy",
    outage: "gone",
    repeatedBy: "plain",
  },
};

const rows = readFileSync(join(import.meta.dirname, "../../../docs/reference/lifecycle.md"), "utf8")
  .split(/^#+ /m)
  .find((section) => section.startsWith("Removal\n"))!
  .split("\n")
  .filter((line) => line.startsWith("| "))
  .slice(1)
  .map((line) => line.slice(2, -2).split(" | "));

/** The values of `on_remove`, in the order of the table's columns. */
const settings = ["unset", "delete", "keep"];
const origins = ["created", "adopted"];

/** Lists every file of the configuration, with the outcome that a row's cells predict for it. */
const predict = (cells: readonly string[]) =>
  ["root", "module"].flatMap((place) =>
    settings.flatMap((setting, column) => {
      const cell = cells[place === "module" && cells[3] !== "The step decides" ? 3 : column]!;
      return origins.map((origin) => ({
        name: `${place}_${setting}-${origin}`,
        instance: `${place}_${setting}["web/${origin}"]`,
        outcome: origin === "adopted" && cell.endsWith(" if created") ? "Kept" : cell.split(" ")[0],
      }));
    }),
  );

const firstStep = 'step "first" {\nassert { condition = true }\n}\n';

const renderSteps = (place: string, removes: RemovalEvent["removes"]) =>
  firstStep +
  settings
    .map(
      (setting) => `step "${place}_${setting}" {
        for_each  = toset(${JSON.stringify(removes === "keys" ? [] : origins)})
        when      = ${removes !== "condition"}
        on_remove = ${setting === "unset" ? null : `"${setting}"`}
        file {
          path    = "/srv/table/${place}_${setting}-\${each.key}"
          content = "data"
        }
      }\n`,
    )
    .join("");

describeLab("the removal table", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test("has a scenario for each row", () => {
    expect(rows.map(([event]) => event)).toEqual(Object.keys(events));
  });

  describe.each(rows)("%s", (event, ...cells) => {
    const { removes, command = "apply", forgets, outage, repeatedBy } = events[event]!;
    test.each(listRunners("embedded", ...(repeatedBy ? [repeatedBy] : [])))("$title", async (runner) => {
      const [web] = lab.hosts;
      const project = createProject(runner);
      mkdirSync(join(project.directory, "kept"));
      const configure = async (without?: RemovalEvent["removes"]) => {
        const module = `circuit "kept" {\non_remove = "keep"\n${renderSteps("module", without)}}\n`;
        writeFileSync(join(project.directory, "kept/main.circuit.hcl"), module);
        const steps = `${renderSteps("root", without)}module "kept" { source = "./kept" }\n`;
        await project.configure(
          renderCircuit(lab.lab, without === "host" ? {} : { web }, forgets && 'on_host_removed = "forget"'),
          { steps: without === "steps" ? firstStep : steps },
        );
      };
      const files = predict(cells);
      const adopted = files.map(({ name }) => name).filter((name) => name.endsWith("adopted"));
      await web.must(`rm -rf /srv/table && mkdir /srv/table && cd /srv/table && touch ${adopted.join(" ")}`);
      await configure();
      if (runner.isPlain) await project.run(["get"]);
      const applied = await project.run(["apply", "-auto-approve"]);
      expect(applied.status, applied.output).toBe(0);

      if (outage) {
        await web.must("systemctl stop ssh");
        onTestFinished(() => web.must("systemctl start ssh").then(() => undefined));
      }
      if (removes) await configure(removes);
      const { status, output } = await project.run([command, "-auto-approve"], {
        CONN3X_FORGET_HOSTS: outage === "gone" ? `192.0.2.1,${web.address}` : "192.0.2.1",
      });

      const failed = files.filter(({ outcome }) => outcome === "Error");
      expect(status, output).toBe(failed.length > 0 ? 1 : 0);
      const remaining = files.filter(({ outcome }) => outcome !== "Deleted").map(({ name }) => name);
      expect((await web.must("ls /srv/table")).trim().split("\n").sort()).toEqual(remaining.sort());
      // Skipped instances stay in the state.
      if (removes === "condition") return;
      const state = (await project.run(["state", "list"])).output;
      for (const { instance } of failed) expect(state).toContain(instance);
      if (failed.length === 0) expect(state).not.toContain("conn3x_file");
    });
  });
});
