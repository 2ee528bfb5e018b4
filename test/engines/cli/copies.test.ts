/** Tests that an apply and the history name each copy with every engine. The host's store is the oracle. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { openSite } from "../../integration/cli/site.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { findEngines } from "../engine.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

test.for([{ name: "embedded", program: "embedded" }, ...findEngines()])(
  "names the copies of an adoption, a repair and a destroy with the engine $name",
  async (engine, { onTestFinished }) => {
    const site = await openSite();
    onTestFinished(() => site.remove());
    site.write(site.circuit.replace("srv/site/token", "srv/site/token-${var.secret}"));
    const [page, token] = [site.path("srv/site/page"), site.path("srv/site/token-s3cret")];
    const directory = site.path("conn3x-copies");
    const findCopy = (content: string): string =>
      readdirSync(directory).find((name) => readFileSync(`${directory}/${name}`, "utf8") === content)!;
    const conn3x = async (...args: string[]): Promise<string> => {
      const { status, stdout, stderr } = await program.run(args, { cwd: site.directory });
      expect(status, stdout + stderr).toBe(0);
      expect(stdout).not.toContain("s3cret");
      return stdout;
    };
    const options = ["-auto-approve", `-engine=${engine.program}`];

    mkdirSync(site.path("srv/site"), { recursive: true });
    writeFileSync(token, "adopted");
    const text = await conn3x("apply", ...options);
    expect(text).toContain(
      `Copies of replaced content:\n  web1  ${findCopy("adopted")}  (sensitive value)\n`,
    );

    writeFileSync(page, "repaired");
    const lines = (await conn3x("apply", "-json", ...options)).trim().split("\n");
    const repaired = { id: findCopy("repaired"), path: page, directory };
    expect(lines.flatMap((line) => JSON.parse(line).hook?.copies ?? [])).toEqual([repaired]);

    writeFileSync(page, "deleted");
    const markdown = await conn3x("destroy", "-format=markdown", ...options);
    expect(markdown).toContain(`web1  ${findCopy("deleted")}  ${page}\n`);

    const history = await conn3x("history", "changes");
    for (const content of ["adopted", "repaired", "deleted"])
      expect(history).toContain(`copy ${findCopy(content)} of `);
    const { runs } = JSON.parse(await conn3x("history", "changes", "-json"));
    expect(runs.flatMap(({ changes }: { changes: unknown[] }) => changes)).toContainEqual(
      expect.objectContaining({ host: "web1", step: "web/page", copies: [repaired] }),
    );
  },
);
