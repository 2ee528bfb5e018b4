/** Makes steps and handlers fail and print the secrets of other steps, and searches everything that the run produces. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { startVault } from "../../engines/ephemeral/vault-server.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { collectFiles, type Evidence, findLeaks } from "../../support/secret-traces.ts";
import { decodeHistory } from "../../support/temporal.ts";
import { createWorkerFixture, hasFleetServers, useFleetServers } from "../fleet/worker-fixture.ts";
import { labels, plantCanaries, renderCanaries, type SecretStores } from "./canaries.ts";

const [vault, sops, ageKeygen] = (["vault", "sops", "age-keygen"] as const).map(findTestProgram);

/** Removes line breaks, their JSON escapes and the borders of messages, so that a wrapped secret is found. */
const unwrap = (text: string): string => text.replace(/\s|\\n|│/g, "");

/** Asserts that each canary was printed and masked in the complete outputs, and that it occurs nowhere. */
function expectMasked(evidence: Evidence, complete: readonly string[], parts: Record<string, string>): void {
  const unwrapped = new Map([...evidence].map(([origin, text]) => [origin, unwrap(text)]));
  const leaks = findLeaks(unwrapped, parts);
  const leaked = new Set(leaks.map((leak) => leak.split(" ")[0]));
  expect.soft([...leaked].join(" "), `${leaked.size} canaries leaked:\n${leaks[0]}`).toBe("");
  for (const origin of complete) {
    const text = unwrapped.get(origin)!;
    const missing = labels.filter((label) => !text.includes(`${label}(sensitivevalue)`));
    expect.soft(missing.join(" "), `${missing.length} labels lack a mask in ${origin}.`).toBe("");
  }
}

describeLab("the output of failures", () => {
  describe.skipIf(!(vault && sops && ageKeygen))(
    "with secrets from every source",
    { timeout: 240_000 },
    () => {
      const lab = labHosts(1);
      let stores: SecretStores;
      beforeAll(async () => {
        stores = { vault: await startVault(vault!), sops: sops!, ageKeygen: ageKeygen! };
        return stores.vault.stop;
      }, 120_000);

      test("contains no secret in text, JSON, logs, reports and the history", async () => {
        const cwd = mkdtempSync(join(tmpdir(), "conn3x-canaries-"));
        onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
        writeFileSync(join(cwd, "main.circuit.hcl"), renderCanaries(lab));
        const { env, parts } = await plantCanaries(cwd, lab, stores);
        mkdirSync(join(cwd, "kept"));
        const evidence: Evidence = new Map();
        const run = async (origin: string, commandLine: string, expected: number) => {
          const { status, stdout, stderr } = await builtProgram.run(commandLine.split(" "), {
            cwd,
            env: { ...env, CONN3X_HISTORY_DIR: "kept/history" },
          });
          expect(status, stdout + stderr).toBe(expected);
          evidence.set(origin, stdout + stderr);
          return stdout;
        };
        await run("text", "apply -auto-approve -log=kept/logs -format=html -out=kept/report.html", 1);
        // The files are up to date now, so this run does not write the secrets.
        const events = await run("JSON", "apply -auto-approve -json -v", 1);
        for (const line of events.trim().split("\n")) JSON.parse(line);
        const { runs } = JSON.parse(await run("history", "history -json", 0));
        await run("record", `history show -json ${runs[0].id}`, 0);
        collectFiles(evidence, join(cwd, "kept"), "the runs");
        for (const name of ["logs/", "report.html", "history/"])
          expect([...evidence.keys()].join()).toContain(`kept/${name}`);
        expectMasked(evidence, ["text", "JSON"], parts);
      });

      describe.skipIf(!hasFleetServers)("on a worker", () => {
        const servers = useFleetServers();

        test("contains no secret in the results, the log and Temporal's history", async () => {
          const { root, run, startWorker } = await createWorkerFixture(servers, "");
          // All names of the machine must be in one shard, which then knows the results of its steps.
          const main = join(root, "client/main.circuit.hcl");
          writeFileSync(
            main,
            readFileSync(main, "utf8").replace("shard_size = 1", "shard_size = 20") + renderCanaries(lab),
          );
          const { env, parts } = await plantCanaries(join(root, "client"), lab, stores);
          const worker = await startWorker(["-v"], env);
          const output = await run("apply -auto-approve", 1, { env });
          expect(unwrap(output)).not.toContain("use-show-sensitive");
          expect(unwrap(output)).toContain(unwrap("To see the masked output, run the command on the host."));
          const id = /runs attach (\w+)/.exec(output)?.[1];
          expect(id, output).toBeDefined();
          const history = await servers.temporal.run("workflow", "show", `-w=conn3x-${id}`, "--output=json");
          const evidence = { output, log: JSON.stringify(worker.log), history: decodeHistory(history) };
          expectMasked(new Map(Object.entries(evidence)), ["output"], parts);
        });
      });
    },
  );
});
