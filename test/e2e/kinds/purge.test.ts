/**
 * Tests purging a directory that several circuits write to. With every engine, the entries are listed before they are
 * removed.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

const engines: readonly (readonly [name: string, ...flags: string[]])[] = [
  ["the embedded engine"],
  ...findEngines().map(({ name, program: path }) => [name, `-engine=${path}`] as const),
];

describeLab("a directory with purge", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-purge-"));
    const host = renderHostBlocks(lab.lab, lab.hosts);
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "app" {
${host}
  step "conf" {
    directory {
      path  = "/etc/app.d"
      purge = true
      keep  = ["local"]
    }
    notify = [handler.note]
  }
  step "parts" {
    for_each = toset(["a", "b"])
    file {
      path    = "/etc/app.d/\${host.name}/\${each.key}.conf"
      content = each.value
    }
  }
  handler "note" {
    command {
      run = "echo note >>/run/notes"
    }
  }
}
circuit "other" {
  concurrent = true
${host}
  step "more" {
    link {
      path   = "/etc/app.d/more"
      target = "/etc/hostname"
    }
  }
}
`,
    );
    await lab.hosts[0]!.must(
      "mkdir -p /etc/app.d/local/x /etc/app.d/old; touch /etc/app.d/old/conf /etc/app.d/local/x/y",
    );
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const tree = () => lab.hosts[0]!.must("cd /etc/app.d && find . ! -type d | sort");
  const kept = "./local/x/y\n./more\n./web1/a.conf\n./web1/b.conf\n";
  const flat = (text: string) => text.replace(/[\s│]+/g, " ");

  test("lists unmanaged entries in the plan and removes them in the first apply", async () => {
    const plan = await conn3x(directory, "plan");
    expect(flat(plan.output)).toContain(
      'The following entries in /etc/app.d are not managed by any step, so "purge" will remove them: old/conf To preserve an entry, add it to "keep"',
    );
    const { status, output } = await conn3x(directory, "apply", "-auto-approve");
    expect(status, output).toBe(0);
    expect(await tree()).toBe(kept);
  });

  for (const [name, ...flags] of engines)
    test(`${name} reports extra entries as drift, removes them and runs the handler once`, {
      timeout: 240_000,
    }, async () => {
      const host = lab.hosts[0]!;
      const notes = await host.must("wc -l </run/notes");
      await host.must("mkdir /etc/app.d/by-hand; touch /etc/app.d/by-hand/x; ln -s /etc /etc/app.d/etc");
      const drift = await conn3x(directory, "drift", ...flags);
      expect([drift.status, flat(drift.output)]).toEqual([
        2,
        expect.stringContaining(
          "The directory has an extra entry: by-hand/x. ~ The directory has an extra entry: etc.",
        ),
      ]);
      const { status, output } = await conn3x(directory, "apply", "-auto-approve", ...flags);
      expect(status, output).toBe(0);
      expect(await tree()).toBe(kept);
      await host.must("! [ -e /etc/app.d/by-hand ] && [ -s /etc/passwd ]");
      expect(Number(await host.must("wc -l </run/notes"))).toBe(Number(notes) + 1);
      const again = await conn3x(directory, "plan", "-detailed-exitcode", ...flags);
      expect(again.status, again.output).toBe(0);
    });
});
