/** Checks that `conn3x -engine` either selects the same instances as the embedded engine or refuses to run. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createWebFixture } from "../../support/web-fixture.ts";
import { conn3x } from "../conn3x.ts";

/** Calls `work` for each item, with at most `atOnce` calls running concurrently. */
async function forEachConcurrently<T>(
  all: readonly T[],
  atOnce: number,
  work: (one: T) => Promise<void>,
): Promise<void> {
  const rest = [...all];
  const worker = async (): Promise<void> => {
    for (let one = rest.shift(); one !== undefined; one = rest.shift()) await work(one);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}

describeLab("conn3x -engine, selection", () => {
  const lab = labHosts(2);
  const { directory, write, hosts, login, web, plain } = createWebFixture(lab);

  describe.each(withTitles(findEngines()))("%s", (_, { program }) => {
    const engine = `-engine=${program}`;
    const withEngine = (...args: readonly string[]) => conn3x(directory(), ...args, engine);

    test("-target, -circuit, -step, -limit and -replace select the same instances as the embedded engine", async () => {
      write(
        `${web()}
circuit "other" {
  hosts = { db1 = "${hosts()[1].address}" }
  ${login()}
  step "last" {
    file {
      path    = "/srv/last"
      content = "last"
    }
  }
}
`,
      );
      // Plans are read-only, so they can run concurrently in copies of the directory.
      const planned = async (choice: readonly string[], ...options: readonly string[]) => {
        const copy = mkdtempSync(join(tmpdir(), "conn3x-engines-"));
        try {
          cpSync(directory(), copy, { recursive: true });
          return await conn3x(
            copy,
            "plan",
            "-detailed-exitcode",
            "-format=resources",
            "-expand",
            ...choice,
            ...options,
          );
        } finally {
          rmSync(copy, { recursive: true, force: true });
        }
      };
      const compare = (chosen: readonly (readonly string[])[]) =>
        forEachConcurrently(chosen, 3, async (choice) => {
          const expected = await planned(choice);
          expect(await planned(choice, engine), choice.join(" ")).toEqual(expected);
        });
      await compare([
        ["-limit=web*", "-step=note", "-with-earlier"],
        ['-target=conn3x_file.web__pages["web1/a"]'],
      ]);
      const some = await withEngine("apply", "-auto-approve", "-limit=web1");
      expect(some.status, some.output).toBe(0);
      expect(await hosts()[0].must("cat /srv/page-a /srv/runs")).toBe("pageran\n");
      expect((await hosts()[1].exec("test -e /srv/note")).status).toBe(1);
      await compare([["-step=pages", "-with-earlier", "-limit=web2"]]);
      expect((await withEngine("apply", "-auto-approve")).status).toBe(0);
      await hosts()[0].must("echo by hand >/srv/note; rm /srv/page-a");
      await compare([
        ["-limit=web1"],
        ['-target=conn3x_file.web__pages["web1/a"]', "-refresh-only"],
        ['-replace=conn3x_file.web__note["web2"]', "-limit=web2"],
        ["-destroy", "-circuit=other"],
        ["-limit=db7"],
      ]);
    }, 400_000);

    test("refuses a partial destroy if the engine would destroy more than the selection", async () => {
      write(web());
      expect((await withEngine("apply", "-auto-approve")).status).toBe(0);
      const refused = await withEngine("destroy", "-auto-approve", "-limit=web2");
      expect(refused.status).toBe(1);
      expect(refused.output).toContain("External engine would exceed the selection");
      expect(refused.output).toMatch(/web\s+\/\s+pages\["a"\]\s+on\s+web1/);
      expect(await hosts()[0].must("cat /srv/page-a")).toBe("page");
      expect(await hosts()[1].must("cat /srv/page-a")).toBe("page");
      const embedded = await plain("destroy", "-auto-approve", "-limit=web2");
      expect(embedded.status, embedded.output).toBe(0);
      expect(await hosts()[0].must("cat /srv/page-a")).toBe("page");
      expect((await hosts()[1].exec("test -e /srv/page-a")).status).toBe(1);
    });

    test("refuses -limit if the engine would also apply dependencies on other hosts", async () => {
      write(
        `${web("depends_on = [circuit.base]")}
circuit "base" {
  hosts = { db1 = "${hosts()[1].address}" }
  ${login()}
  step "last" {
    file {
      path    = "/srv/last"
      content = "last"
    }
  }
}
`,
      );
      const refused = await withEngine("apply", "-auto-approve", "-limit=web1");
      expect(refused.status).toBe(1);
      expect(refused.output).toContain("External engine would exceed the selection");
      expect(refused.output).toMatch(/base\s+\/\s+last\s+on\s+db1/);
      expect((await hosts()[0].exec("test -e /srv/note")).status).toBe(1);
      const first = await withEngine("apply", "-auto-approve", "-limit=db1");
      expect(first.status, first.output).toBe(0);
      const then = await withEngine("apply", "-auto-approve", "-limit=web1");
      expect(then.status, then.output).toBe(0);
      expect(await hosts()[0].must("cat /srv/note")).toBe("hello");
      expect((await hosts()[1].exec("test -e /srv/note")).status).toBe(1);
    });
  });
});
