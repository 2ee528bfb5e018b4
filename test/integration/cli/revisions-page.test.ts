/** Checks the table of revisions in docs/concepts.md against the state and the handler runs of real applies. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { bundleProgram } from "../../support/program.ts";

const circuit = (directory: string, content: string) => `circuit "web" {
  hosts = { web1 = "one", web2 = "two" }
  ssh { transport = "local" }
  step "config" {
    file {
      path    = "${directory}/\${host.name}"
      content = host.name == "web1" ? "${content}" : "old"
    }
    notify = [handler.reload]
  }
  step "check" {
    command {
      run      = "! rm ${directory}/fail-once"
      triggers = { config = step.config.revision }
    }
  }
  handler "reload" {
    command { run = "echo \${host.name} >> ${directory}/reloaded" }
  }
}`;

interface Stored {
  readonly name: string;
  readonly instances: readonly {
    index_key: string;
    attributes: { revision: string; triggers?: { value: string[] } };
  }[];
}

test("matches the documented revisions", { timeout: 120_000 }, async () => {
  const program = await bundleProgram();
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-revisions-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const read = (name: string) => readFileSync(join(cwd, name), "utf8");
  const seen = new Set<string>();
  const letter = (revision = "") => "ABCDE"[[...seen.add(revision)].indexOf(revision)];

  async function row(files: Record<string, string>, args = ["apply", "-auto-approve"]) {
    for (const [name, text] of Object.entries({ ...files, reloaded: "" }))
      writeFileSync(join(cwd, name), text);
    await program.run(args, { cwd });
    const resources: Stored[] = JSON.parse(read("terraform.tfstate")).resources;
    const stored = (member: string, host: string) =>
      resources.find(({ name }) => name === `web__${member}`)?.instances.find((one) => one.index_key === host)
        ?.attributes;
    const on = (host: string) => [
      letter(stored("config", host)?.revision),
      stored("reload", host)
        ?.triggers?.value.map((entry) => (entry === "pending" ? entry : letter(entry)))
        .join(", "),
    ];
    return [...on("web1"), ...new Set(on("web2")), read("reloaded").trim().split("\n").sort().join(", ")];
  }

  const page = readFileSync(join(import.meta.dirname, "../../../docs/concepts.md"), "utf8");
  const table = page
    .match(/(?<=^\| [^|]+\| )[A-E] \|.*(?=\|$)/gm)
    ?.map((line) => line.split("|").map((cell) => cell.trim()));
  expect([
    await row({ "web.circuit.hcl": circuit(cwd, "old") }),
    await row({ "web.circuit.hcl": circuit(cwd, "new") }, ["plan"]),
    await row({ "fail-once": "" }),
    await row({}),
    await row({ web1: "by hand" }),
  ]).toEqual(table);
});
