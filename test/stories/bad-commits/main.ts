/** @module Runs generated or saved bad commits on a lab host, and counts the verdicts. See ../README.md. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { engineNames, openEngine } from "../edits/engines.ts";
import { withStage } from "../with-stage.ts";
import { type Commit, generateCommits } from "./generate.ts";
import { playCommit, type Verdict, verdicts } from "./play.ts";

const text = { type: "string" } as const;
const { values: options, positionals: files } = parseArgs({
  allowPositionals: true,
  options: { count: text, seed: text, engine: text, product: text, out: text },
});
const engineName = engineNames.find((name) => name === (options.engine ?? "embedded"));
if (engineName === undefined) throw new Error(`The engine must be one of ${engineNames.join(", ")}.`);
const product = resolve(options.product ?? "dist");
const out = resolve(options.out ?? join(tmpdir(), "conn3x-bad-commit-results"));
const seed = Number(options.seed ?? 1);

const commits: readonly (readonly [name: string, commit: Commit])[] =
  files.length > 0
    ? files.map((file) => [`replay-${basename(file, ".json")}`, JSON.parse(readFileSync(file, "utf8"))])
    : generateCommits(Number(options.count ?? 20), seed).map((commit, index) => [
        `${engineName}-${seed}-${index}`,
        commit,
      ]);

const print = (line: string) => process.stdout.write(`${line}\n`);
const isFailure = (verdict: Verdict): boolean => verdict !== "ok" && verdict !== "refused";

mkdirSync(out, { recursive: true });
void withStage(async (stage, signal) => {
  const engine = openEngine(engineName, product);
  const found: Verdict[] = [];
  for (const [name, commit] of commits) {
    const { findings, transcript } = await playCommit(commit, stage, engine);
    // The signal also interrupts the CLI, so the result of the current commit is meaningless.
    signal.throwIfAborted();
    const verdict = findings[0]?.verdict ?? "ok";
    found.push(verdict);
    print(`${name}: ${commit.description}: ${verdict}`);
    for (const finding of findings) print(`  ${finding.verdict}: ${finding.detail}`);
    writeFileSync(join(out, `${name}.txt`), `${commit.description}\n${transcript}`);
    if (verdict !== "ok") writeFileSync(join(out, `${name}.json`), `${JSON.stringify(commit)}\n`);
  }
  const counts = verdicts
    .filter((verdict) => found.includes(verdict))
    .map((verdict) => `${verdict}: ${found.filter((other) => other === verdict).length}`);
  print(`${found.filter(isFailure).length} of ${found.length} bad commits failed (${counts.join(", ")}).`);
  print(`The transcripts are in ${out}.`);
  process.exitCode = found.some(isFailure) ? 1 : 0;
});
