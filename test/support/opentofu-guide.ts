/** @module Runs the commands of the OpenTofu guide and its reference page, verbatim and in order. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "vitest";
import type { Engine } from "../engines/engine.ts";
import { copyRepository } from "./copy-repository.ts";
import type { TestHosts } from "./lab/host.ts";
import { run } from "./lab/run.ts";
import { builtProgram } from "./program.ts";

const pages = ["guides/opentofu.md", "reference/engines.md"]
  .map((page) => readFileSync(join(import.meta.dirname, "../../docs", page), "utf8"))
  // test/e2e/engines/ci-guide.test.ts runs the last section of the guide.
  .map((text) => text.split("\n## Run OpenTofu in CI\n")[0])
  .join("\n");
const blocks = [...pages.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, text]) => text!);
const releaseCommand = /^npm run release.*\n/m.exec(blocks.join(""))![0];

async function runScript(home: string, script: string): Promise<string> {
  const path = [join(home, "bin"), process.env.PATH].join(delimiter);
  const { status, stdout, stderr } = await run([
    "env",
    ...["-u", "TF_CLI_CONFIG_FILE", `HOME=${home}`, `PATH=${path}`, "NO_COLOR=1"],
    ...["bash", "-euc", script],
  ]);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

/** Runs the guide's release command in a copy of the repository in `home`, and returns the directory of the release. */
export async function buildRelease(home: string): Promise<string> {
  copyRepository(join(home, "conn3x"));
  await runScript(home, `cd ~/conn3x\n${releaseCommand}`);
  return join(home, "conn3x/release");
}

/** Runs all other commands after {@link buildRelease}, on a circuit that writes `/srv/guide`. Returns their output. */
export function followGuide(home: string, engine: Engine, lab: TestHosts): Promise<string> {
  const host = lab.hosts[0]!;
  for (const directory of ["bin", "circuits"]) mkdirSync(join(home, directory));
  writeFileSync(
    join(home, "bin/conn3x"),
    `#!/bin/sh\nexec "${process.execPath}" "${builtProgram.file}" "$@"\n`,
    {
      mode: 0o755,
    },
  );
  // An engine that was found by name is already on the PATH.
  if (engine.program.includes("/")) symlinkSync(engine.program, join(home, "bin", engine.name));
  writeFileSync(
    join(home, "circuits/main.circuit.hcl"),
    `circuit "web" {
  hosts = { ${host.name} = { address = "${host.address}", host_key = "${host.hostKey}" } }
  ssh {
    user             = "root"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
  }
  step "note" {
    file {
      path    = "/srv/guide"
      content = "hello"
    }
  }
}
`,
  );
  const steps = blocks.map(
    (block) =>
      `cd ~/${block.includes(releaseCommand) ? "conn3x" : "circuits"}\n${block.replace(releaseCommand, "")}`,
  );
  return runScript(home, steps.join("\n"));
}
