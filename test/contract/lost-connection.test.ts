/**
 * Cuts the connection at each response of an apply in turn. The next apply must end like a run that was not cut (rule X7).
 * `e2e/faults/lost-connection.test.ts` covers the kinds that need root, and the external engines.
 */
import { execFileSync } from "node:child_process";
import { test } from "vitest";
import { startFaultProxy } from "../../src/host/ssh/testing/fault-proxy.ts";
import { createEmbeddedFixture } from "./embedded-fixture.ts";

const step = (body: string, more = "") => `step "s" {\n${more}\n${body}\nnotify = [handler.h]\n}\n`;
const loop = (kind: string, settings: string) =>
  step(`${kind} {\n${settings}\non_remove = "delete"\n}`, 'for_each = toset(["a", "b", "c"])');
const each = 'path = "ROOT/${each.key}"';
const file = (path: string, more = "") => step(`file {\npath = "ROOT/${path}"\ncontent = "x"\n}`, more);
const command = (more = "") => step('command { run = "echo ran; sleep 0.02; : >ROOT/a" }', more);
const handler = 'handler "h" {\ncommand { run = "ls ROOT >ROOT.handled" }\n}\n';

/** Each row has the steps of the apply that is cut, and those of an earlier apply. */
const rows: Readonly<Record<string, readonly [steps: string, earlier?: string]>> = {
  directories: [loop("directory", each)],
  files: [loop("file", `${each}\ncontent = "x"`)],
  links: [loop("link", `${each}\ntarget = "none"`)],
  "edits of one file": [loop("line", 'path = "ROOT/a"\nline = each.key\ncreate = true')],
  "a single step": [step('directory {\npath = "ROOT/a"\non_remove = "delete"\n}')],
  "a command": [command()],
  "an enabled command": [command("when = true"), command("when = false")],
  "an enabled file": [file("a", "when = true"), file("a", "when = false")],
};

/** Applies a row, loses the response with the number `limit`, and applies it again. */
async function applyWithCut([steps, earlier]: (typeof rows)[string], limit: number) {
  const embedded = await createEmbeddedFixture();
  const proxy = await startFaultProxy(embedded.host.port);
  const shell = (script: string) =>
    execFileSync("sh", ["-c", script], { cwd: embedded.host.root, encoding: "utf8" });
  const apply = (text: string, between = () => {}) =>
    embedded.apply(text.replaceAll("ROOT", `${embedded.host.root}/w`), { port: proxy.port, between });
  let responses = 0;
  try {
    shell("mkdir w");
    if (earlier !== undefined) await apply(earlier + handler);
    const cut = await apply(steps + handler, () => proxy.cutWhen(() => ++responses === limit));
    proxy.cutWhen(() => false);
    const data = shell('for d in w/*/; do [ ! -d "$d" ] || { : >"$d/data"; echo "$d/data"; }; done');
    const { failed, plan } = await apply(steps + handler);
    const actions = new Map(plan.changes.map(({ address, decision }) => [address, decision.action]));
    const resumed = cut.failed.filter(({ address }) => address.includes("__s"));
    const notResumed = resumed.filter(({ address }) =>
      address.startsWith("conn3x_command")
        ? !/create|update/.test(`${actions.get(address)}`)
        : actions.get(address) === "replace",
    );
    const lost = shell(`for f in ${data.replaceAll("\n", " ")}; do rm "$f" 2>&1; done; :`);
    const host = shell("find w ! -name '.conn3x*' | sort; grep -r --exclude='.conn3x*' . w w.handled | sort");
    await apply("");
    const result = { failed, lost, notResumed, host, left: shell("ls w") };
    return { wasCut: responses >= limit, result };
  } finally {
    await proxy.close();
    await embedded.remove();
  }
}

test.concurrent.for(Object.entries(rows))(
  "%s: a cut loses nothing",
  { timeout: 120_000 },
  async ([, row], { expect }) => {
    const { result: expected } = await applyWithCut(row, Infinity);
    expect(expected).toMatchObject({ failed: [], lost: "", host: expect.stringContaining("w.handled:") });
    for (let limit = 1; ; limit++) {
      const { wasCut, result } = await applyWithCut(row, limit);
      expect(result, `response ${limit}`).toEqual(expected);
      if (!wasCut) return expect(limit).toBeGreaterThan(2);
    }
  },
);
