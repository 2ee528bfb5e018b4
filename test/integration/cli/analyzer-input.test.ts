/** Tests the input that analyzers receive from the built program, and when they receive it. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

const spy = `import fs from "node:fs";
export const rules = [{
  id: "r",
  description: "Nothing",
  analyzeResource: (one) => fs.appendFileSync("each", JSON.stringify(one) + "\\n"),
  analyze: (all) => fs.writeFileSync("all", JSON.stringify(all)),
}];`;

let program: Program;
let site: Site;
const path = (name: string): string => join(site.directory, name);
const read = (name: string): string => readFileSync(path(name), "utf8");

async function conn3x(line: string): Promise<string> {
  const { status, stdout, stderr } = await program.run(line.split(" "), { cwd: site.directory });
  expect(status, stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  writeFileSync(path("spy.mjs"), spy);
  await conn3x("apply -auto-approve");
}, 120_000);
afterAll(() => site.remove());

/** Returns a copy of `masked` in which each masked value is replaced by the corresponding value of `clear`. */
function unmask(masked: unknown, clear: unknown): unknown {
  if (masked === "(sensitive value)") return clear;
  if (typeof masked !== "object" || masked === null) return masked;
  const entries = Object.entries(masked).map(([name, one]) => [name, unmask(one, Object(clear)[name])]);
  return Array.isArray(masked) ? entries.map(([, one]) => one) : Object.fromEntries(entries);
}

test.each(["-var=text=bye", "-step=token"])(
  "plan %s passes analyzers the output of show -json with secrets masked, and each instance once",
  { timeout: 120_000 },
  async (option) => {
    const taken = `step "taken" {\nfile {\npath = "${site.path("srv/site/taken")}"\nsecret_content = var.secret\n}\n}\n`;
    site.write(site.circuit.replace('step "page"', `${taken}step "page"`));
    writeFileSync(site.path("srv/site/taken"), "write-only s3cret");
    rmSync(path("each"), { force: true });
    await conn3x(`plan -analyzer=spy.mjs -out=saved -var=secret=new-s3cret ${option}`);
    const text = await conn3x("show -json saved");
    const [got, shown] = [JSON.parse(read("all")), JSON.parse(text)];
    expect(unmask(got, shown)).toEqual(shown);
    expect(read("all")).not.toContain("s3cret");
    expect(text).not.toContain("write-only");
    expect(read("each").trimEnd().split("\n").sort()).toEqual(
      got.resource_changes.map((one: unknown) => JSON.stringify(one)).sort(),
    );
  },
);

test("analyzes instances while planning is still in progress", { timeout: 120_000 }, async () => {
  const { address, port, hostKey, user } = site.host;
  rmSync(path("each"), { force: true });
  // This data source blocks the plan until the analyzer has been called.
  site.write(`${site.circuit}
data "conn3x_command" "waits" {
  run     = "until test -s ${path("each")}; do sleep 0.1; done"
  timeout = 90
  ssh = {
    address          = "${address}"
    port             = ${port}
    host_key         = "${hostKey}"
    user             = "${user}"
    private_key_file = "key"
    agent            = false
  }
}
output "waited" {
  value = data.conn3x_command.waits.stdout == ""
}
`);
  expect(await conn3x("plan -analyzer=spy.mjs")).toContain("waited = true");
});
