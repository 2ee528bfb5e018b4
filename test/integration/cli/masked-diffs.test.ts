import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { readUnpacked } from "../../support/secret-traces.ts";
import { openSite } from "./site.ts";

const environment = `<<-EOT
  PGHOST=db1
  PGUSER=shop
  TOKEN=\${sha1(var.secret)}
  PORT=80
  LOG=info
  PGPASSWORD=\${var.secret}
  WORKERS=\${var.text}
EOT`;

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

test("every view of a plan shows the public lines of a module's file", { timeout: 90_000 }, async () => {
  const site = await openSite();
  onTestFinished(() => site.remove());
  mkdirSync(join(site.directory, "env"));
  writeFileSync(
    join(site.directory, "env/main.circuit.hcl"),
    `variable "text" {\ntype = string\n}\ncircuit "env" {\nstep "env" {\nfile {\npath = "${site.path("shop.env")}"\ncontent = var.text\nmode = "0600"\n}\n}\n}\n`,
  );
  site.write(
    site.circuit.replace(
      '  step "site"',
      (step) => `module "shop" {\nsource = "./env"\ntext = ${environment}\n}\n${step}`,
    ),
  );
  async function run(...args: string[]) {
    const { status, stdout, stderr } = await program.run(args, {
      cwd: site.directory,
      env: { TF_VAR_secret: "canary-password" },
    });
    expect(status, stderr).toBe(0);
    expect(stdout.includes("canary"), stdout).toBe(args.includes("-show-sensitive"));
    return stdout;
  }
  await run("apply", "-auto-approve", "-var=text=4");

  const diff = "        PGPASSWORD=(sensitive, unchanged)\n      - WORKERS=4\n      + WORKERS=16\n";
  expect(await run("plan", "-var=text=16")).toContain(diff);
  expect(await run("plan", "-var=text=16", "-show-sensitive", "-out=saved")).toContain(
    "PGPASSWORD=canary-password",
  );
  expect(await run("show", "saved")).toContain(diff);
  for (const format of ["markdown", "html"])
    expect(await run("plan", "-var=text=16", `-format=${format}`)).toMatch(
      /PGPASSWORD=\(sensitive, unchanged\).*WORKERS=16/s,
    );

  await run("apply", "saved");
  expect(await run("plan", "-var=text=4")).toContain("      - WORKERS=16\n      + WORKERS=4\n");
  const history = listFilesBelow(site.directory).filter((file) => file.includes("history"));
  expect(history).not.toEqual([]);
  for (const file of history) expect(readUnpacked(join(site.directory, file))).not.toContain("canary");
});
