/** @module Runs generated or saved sequences of edits on a lab host, and counts the verdicts. See ../README.md. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { LabHost } from "../../support/lab/host.ts";
import type { Stage } from "../stage.ts";
import { withStage } from "../with-stage.ts";
import { allEdits } from "./edits.ts";
import { type Engine, engineNames, openEngine } from "./engines.ts";
import { generateSequences, type Round, type Sequence } from "./generate.ts";
import { type Finding, type Verdict, verdicts } from "./judge.ts";
import { type Session, startSession } from "./session.ts";

const text = { type: "string" } as const;
const { values: options, positionals: files } = parseArgs({
  allowPositionals: true,
  options: { count: text, seed: text, engine: text, last: text, product: text, out: text },
});
const engineName = engineNames.find((name) => name === (options.engine ?? "embedded"));
if (engineName === undefined) throw new Error(`The engine must be one of ${engineNames.join(", ")}.`);
const product = resolve(options.product ?? "dist");
const out = resolve(options.out ?? join(tmpdir(), "conn3x-edit-results"));

const print = (line: string) => process.stdout.write(`${line}\n`);

/** The verdicts after which the host or the state could make later edits fail. */
const damaging: readonly Verdict[] = [
  "failed apply",
  "wrong host",
  "lost handler",
  "non-empty next plan",
  "refused",
];
const accepted: readonly Verdict[] =
  engineName === "embedded" ? ["ok"] : ["ok", "non-empty next plan", "refused"];
const isFailure = (verdict: Verdict): boolean => !accepted.includes(verdict);

/** Returns the rounds from `first` up to `end`, with the configuration that precedes them. */
const slice = ({ start, rounds }: Sequence, first: number, end?: number): Sequence => ({
  start: rounds[first - 1]?.at(-1)?.configuration ?? start,
  rounds: rounds.slice(first, end),
});

function selectSequences(): readonly (readonly [name: string, sequence: Sequence])[] {
  const seed = Number(options.seed ?? 1);
  if (files.length === 0)
    return generateSequences(Number(options.count ?? 20), seed, allEdits).map((sequence, index) => [
      `${engineName}-${seed}-${index}`,
      sequence,
    ]);
  return files.map((file) => {
    const sequence: Sequence = JSON.parse(readFileSync(file, "utf8"));
    const first = Math.max(0, sequence.rounds.length - Number(options.last ?? Infinity));
    return [`replay-${basename(file, ".json")}`, slice(sequence, first)];
  });
}

const results = { edits: [] as Verdict[], "first applies": [] as Verdict[] };
const totals = { restarts: 0, rows: 0 };

/** Prints the result of a round, and saves it unless it is `ok`. The last round of `played` is the one to report. */
function report(name: string, findings: readonly Finding[], played: Sequence, session: Session): Verdict {
  const { verdict = "ok", detail = "" } = findings[0] ?? {};
  const round = played.rounds.at(-1);
  const summary = round?.map(({ description, fault }) => description + (fault ? ` (fault: ${fault})` : ""));
  print(`${name}: ${summary?.join(", then ") ?? "first apply"}: ${verdict}${detail && `: ${detail}`}`);
  results[round ? "edits" : "first applies"].push(verdict);
  totals.restarts += findings.filter((finding) => finding.verdict === "needless restart").length;
  if (verdict === "ok") return verdict;
  writeFileSync(join(out, `${name}.json`), `${JSON.stringify(played)}\n`);
  writeFileSync(join(out, `${name}.txt`), session.transcript());
  return verdict;
}

/** Plays a sequence. After a damaging edit, it continues with a clean host that has the edited configuration. */
async function runSequence(
  name: string,
  sequence: Sequence,
  [stage, peer]: readonly [Stage, LabHost],
  engine: Engine,
  signal: AbortSignal,
) {
  let next = 0;
  do {
    const first = next;
    const session = await startSession(stage, peer, engine);
    // The signal also interrupts the CLI, so the result of the current round is meaningless.
    const play = (round: Round) => session.play(round).finally(() => signal.throwIfAborted());
    const played = slice(sequence, first, first);
    const setUp = () => play([{ description: "first apply", configuration: played.start }]);
    let verdict = report(`${name}-${first}-start`, await setUp(), played, session);
    // A second apply repairs a race between circuits. If it does not, the next edit cannot be judged.
    if (verdict === "failed apply" && (await setUp()).every((finding) => !damaging.includes(finding.verdict)))
      verdict = "ok";
    if (damaging.includes(verdict)) next++;
    while (!damaging.includes(verdict) && next < sequence.rounds.length) {
      const findings = await play(sequence.rounds[next++]!);
      verdict = report(`${name}-${next}`, findings, slice(sequence, first, next), session);
    }
    totals.rows += session.countUnneeded();
    writeFileSync(join(out, `${name}-${first}-all.txt`), session.transcript());
  } while (next < sequence.rounds.length);
}

const sequences = selectSequences();
mkdirSync(out, { recursive: true });
void withStage(
  async (stage, signal, [peer]) => {
    const engine = openEngine(engineName, product);
    for (const [name, sequence] of sequences)
      await runSequence(name, sequence, [stage, peer!], engine, signal);
    for (const [subject, found] of Object.entries(results)) {
      const counts = verdicts
        .filter((verdict) => found.includes(verdict))
        .map((verdict) => `${verdict}: ${found.filter((other) => other === verdict).length}`);
      print(`${found.filter(isFailure).length} of ${found.length} ${subject} failed (${counts.join(", ")}).`);
    }
    // Plain OpenTofu does not report the changes that were not needed.
    const rows = engineName === "plain" ? "" : ` Planned changes that were not needed: ${totals.rows}.`;
    print(`Needless restarts: ${totals.restarts}.${rows}`);
    print(`The transcripts are in ${out}.`);
    process.exitCode = Object.values(results).flat().some(isFailure) ? 1 : 0;
  },
  ["web2"],
);
