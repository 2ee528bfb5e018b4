/** The canaries are secrets that are transformed, span lines, are rotated, or are added on the host. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { renderDriftBody } from "../../../src/cli/render/circuits/drift-lines.ts";
import { renderPlan } from "../../../src/cli/render/plan.ts";
import { plainStyle } from "../../../src/cli/render/report.ts";
import { type Plan, planHasChanges } from "../../../src/engine/index.ts";
import { createLocalCircuit } from "./local-circuit.ts";

interface Inputs {
  readonly password?: string;
  readonly key?: string;
  readonly workers?: number;
}

const hclTemplate = `PGPASSWORD=\${password}\nWORKERS=\${workers}\nKEY=\${base64encode(password)} \${key}\n`;
const jinjaTemplate =
  "{% if password is defined %}\nPGPASSWORD={{ password }}\n{% endif %}\nWORKERS={{ workers }}\nKEY={{ password | b64encode }} {{ '' ~ key }}\n";
const heredoc = `<<EOT\n${hclTemplate.replace(/password|workers|key/g, "local.$&")}EOT\n`;
const vars = "{ password = local.password, workers = local.workers, key = local.key }";
const file = (content: string, more = "") => `file {\npath = "ROOT/env"\ncontent = ${content}\n${more}\n}`;
const template = (name: string) =>
  `template {\npath = "ROOT/env"\nsource = "ROOT/${name}"\nvars = ${vars}\n}`;

function createProject(step: string) {
  const circuit = createLocalCircuit();
  writeFileSync(circuit.path("env.tftpl"), hclTemplate);
  writeFileSync(circuit.path("env.j2"), jinjaTemplate);
  writeFileSync(
    circuit.path("loop.j2"),
    "{% for name, value in env | dictsort %}\n{{ name }}={{ value }}\n{% endfor %}\n",
  );
  const source = ({ password = "canary-old", key = "canary-a\\ncanary-b", workers = 4 }: Inputs = {}) =>
    `circuit "c" {\nhosts = { h1 = "h1" }\nssh {\ntransport = "local"\n}\nstep "env" {\n${step}\n}\n}
locals {
password = sensitive("${password}")
key = sensitive("${key}")
workers = ${workers}
env = { PGPASSWORD = local.password, WORKERS = local.workers }
text = ${heredoc}
}\n`;
  return {
    ...circuit,
    source,
    diff: async (inputs?: Inputs) => listDiff(await circuit.plan(source(inputs))),
  };
}

/** Returns the lines below the row of the step, and checks that the whole output has no canary. */
function listDiff(plan: Plan) {
  const text = renderPlan(plan, { ...plainStyle, format: "circuits" });
  expect(text).not.toMatch(/canary|Y2FuYXJ5/i);
  return text.split("\n").flatMap((line) => (line.startsWith("      ") ? [line.slice(6)] : []));
}

const workersDiff = [
  "  PGPASSWORD=(sensitive, unchanged)",
  "- WORKERS=4",
  "+ WORKERS=16",
  "  KEY=(sensitive, unchanged) (sensitive, unchanged)",
];
const hidden = ["~ content (sensitive) changes; see -show-sensitive"];

describe("the diff of a file with secrets", () => {
  it.each([
    ["a heredoc", file(heredoc)],
    ["a private file", file(heredoc, 'mode = "0600"')],
    ["a local value", file("local.text")],
    ["an element of a collection", file("{ a = [local.text] }.a[0]")],
    ["a public condition", file('local.workers > 0 ? local.text : ""')],
    ["templatefile", file(`templatefile("ROOT/env.tftpl", ${vars})`)],
    ["an HCL template", template("env.tftpl")],
    ["a Jinja template", template("env.j2")],
    ["trimmed and joined text", file('join("\\n", [trimspace(indent(0, chomp(local.text))), ""])')],
  ])("shows the public lines of %s, and which secrets change", async (_, step) => {
    const { apply, diff, source } = createProject(step);
    expect(await diff()).toEqual(expect.arrayContaining(["+ PGPASSWORD=(sensitive)", "+ WORKERS=4"]));
    await apply(source());
    expect(await diff({ workers: 16 })).toEqual(workersDiff);
    expect(await diff({ key: "canary-c\\n\\ncanary-d\\ncanary-a\\n" })).toEqual([
      "  PGPASSWORD=(sensitive, unchanged)",
      "  WORKERS=4",
      "- KEY=(sensitive, unchanged) (sensitive)",
      "+ KEY=(sensitive, unchanged) (sensitive, changed)",
    ]);
    expect(await diff({ password: "canary-rotated" })).toContain("+ PGPASSWORD=(sensitive, changed)");
  });

  it.each([
    ["HCL", file(`"%{for name, value in local.env}\${name}=\${value}\\n%{endfor}"`)],
    ["Jinja", 'template {\npath = "ROOT/env"\nsource = "ROOT/loop.j2"\nvars = { env = local.env }\n}'],
  ])("shows the lines of a loop over a public collection in %s", async (_, step) => {
    const { apply, diff, source } = createProject(step);
    await apply(source());
    expect(await diff({ workers: 16 })).toEqual(workersDiff.slice(0, 3));
  });

  it.each([
    "sensitive(local.text)",
    "jsonencode(local.env)",
    "upper(local.text)",
    'local.password == "" ? "" : local.text',
    "sensitive([local.text])[0]",
    `"%{for name, value in sensitive(local.env)}\${name}=\${value}\${local.key}\\n%{endfor}"`,
    `join("\\n", [for value in sensitive(["canary-x"]) : "\${value}\${local.text}"])`,
  ])("stays hidden for %s", async (content) => {
    const { apply, diff, source } = createProject(file(content));
    await apply(source());
    expect(await diff({ workers: 16 })).toEqual(hidden);
  });

  it.each(["0600", "0644"])(
    "hides the text from a host for mode %s, unless it is requested",
    async (mode) => {
      const { apply, diff, drift, path, plan, reveal, source } = createProject(
        file(heredoc, `mode = "${mode}"`),
      );
      await apply(source());
      appendFileSync(path("env"), "TOKEN=by-hand\nCOPY=canary-old\nPGPASSWORD=canary-older\n");
      const rotated = source({ password: "canary-new" });
      expect(await diff({ workers: 16 })).toEqual(hidden);
      expect(listDiff(await reveal(rotated, await plan(rotated)))).toEqual(
        expect.arrayContaining([
          "- TOKEN=by-hand",
          "- COPY=(sensitive)",
          "+ PGPASSWORD=(sensitive, changed)",
        ]),
      );
      const report = (shown: Plan) => JSON.stringify(renderDriftBody(shown.changes[0]!, false));
      expect(report(await drift(rotated))).not.toMatch(/by-hand|canary/);
      const revealed = report(await reveal(rotated, await drift(rotated)));
      expect(revealed).toContain("TOKEN=by-hand");
      expect(revealed).not.toContain("canary");
    },
  );

  it("shows everything with -show-sensitive, and leaves the plan itself masked", async () => {
    const { apply, path, plan, reveal, source } = createProject(file(heredoc, 'mode = "0600"'));
    await apply(source());
    appendFileSync(path("env"), "TOKEN=by-hand\n");
    const rotated = source({ password: "canary-new" });
    const planned = await plan(rotated);
    const text = renderPlan(await reveal(rotated, planned, true), { ...plainStyle, format: "circuits" });
    expect(text).toMatch(/- PGPASSWORD=canary-old\n.*\+ PGPASSWORD=canary-new\n.*- TOKEN=by-hand/s);
    expect(listDiff(planned)).toEqual(hidden);
  });

  it.each([
    ["line", true],
    ["secret_line", false],
  ])("reveals the edit of a sensitive %s only if it is not write-only", async (setting, isRevealed) => {
    const step = `line {\npath = "ROOT/env"\nregexp = "^A="\n${setting} = "A=\${local.password}"\n}`;
    const { path, plan, reveal, source } = createProject(step);
    writeFileSync(path("env"), "B=1\n", { mode: 0o600 });
    const planned = await plan(source());
    expect(
      listDiff(await reveal(source(), planned))
        .join()
        .includes("-show-sensitive"),
    ).toBe(isRevealed);
    const text = renderPlan(await reveal(source(), planned, true), { ...plainStyle, format: "circuits" });
    expect(text.includes("+ A=canary-old")).toBe(isRevealed);
  });

  it("stores no division for write-only content", async () => {
    const { apply, diff, path, source } = createProject(file(heredoc).replace("content", "secret_content"));
    await apply(source());
    expect(await diff({ workers: 16 })).toEqual(["~ secret_content (sensitive) changes"]);
    const state = readFileSync(path("terraform.tfstate"), "utf8");
    expect(atob(/"private":\s*"(.*?)"/.exec(state)![1]!)).not.toContain("divisions");
  });

  it("hides a literal that becomes a secret", async () => {
    const { apply, path, plan, source } = createProject(file(`"\${local.text}TOKEN=LITERAL\\nLITERAL\\n"`));
    await apply(source().replaceAll("LITERAL", "canary-literal"));
    expect(readFileSync(path("env"), "utf8")).toContain("TOKEN=canary-literal");
    for (const token of ["canary-literal", "canary-other"]) {
      const next = source({ workers: 16 })
        .replace("LITERAL", `\${sensitive("${token}")}`)
        .replace("LITERAL", `\${sensitive("canary-literal")}`);
      expect(listDiff(await plan(next))).toContain("+ WORKERS=16");
    }
  });

  it("keeps showing lines after an update has failed", async () => {
    const { apply, diff, source } = createProject(file(heredoc, 'validate = "grep -q WORKERS=4 %s"'));
    await apply(source());
    expect((await apply(source({ workers: 16 }))).text).toContain("failed");
    expect(await diff({ workers: 16 })).toEqual(workersDiff);
  });

  it("stays hidden for a state without the division, until any apply records it", async () => {
    const { apply, diff, path, plan, source } = createProject(file(heredoc));
    await apply(source());
    const state = JSON.parse(readFileSync(path("terraform.tfstate"), "utf8"));
    const [instance] = state.resources.find(({ type }: { type: string }) => type === "conn3x_file").instances;
    const { divisions, ...others } = JSON.parse(atob(instance.private));
    expect(JSON.stringify(divisions)).not.toContain("canary");
    instance.private = btoa(JSON.stringify(others));
    writeFileSync(path("terraform.tfstate"), JSON.stringify(state));
    expect(await diff({ workers: 16 })).toEqual(hidden);
    expect(planHasChanges(await plan(source()))).toBe(false);
    await apply(source());
    expect(await diff({ workers: 16 })).toEqual(workersDiff);
    const recorded = readFileSync(path("terraform.tfstate"), "utf8");
    await apply(source());
    expect(readFileSync(path("terraform.tfstate"), "utf8")).toBe(recorded);
  });

  it("forgets the division once the same text is wholly sensitive", async () => {
    const { apply, plan, source } = createProject(file("local.text"));
    await apply(source());
    await apply(source().replace("content = local.text", "content = sensitive(local.text)"));
    expect(listDiff(await plan(source({ workers: 16 })))).toEqual(hidden);
  });
});
