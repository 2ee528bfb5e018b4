/** Tests how CI remembers results and chooses the next files. See docs/dev/testing.md. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { readMemory } from "../../scripts/ci/memory.mjs";
import { orderQueue, runQueue } from "../../scripts/ci/queue.mjs";
import { listStandings } from "../../scripts/ci/standing.mjs";
import { formatStatus } from "../../scripts/ci/status.mjs";

const pass = (file: string, job = "lab") => ({ job, file, seconds: 1, passed: 1, skipped: 0, failures: [] });
const fail = (file: string, job = "lab") => ({ ...pass(file, job), passed: 0, failures: ["a test: wrong"] });

/** The history of the repository. The commit "gone" has been rebased away. */
const changes = new Map([
  ["old", { commits: 9, isEmpty: false, affected: new Set(["changed", "fixed"]) }],
  ["recent", { commits: 2, isEmpty: false, affected: new Set(["changed"]) }],
  ["head", { commits: 0, isEmpty: true, affected: new Set<string>() }],
]);

/** Stores runs in their order, and returns the standings of the files. */
function remember(runs: [string, object[]][], files: string[], jobNames = ["lab"]) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-memory-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [index, [commit, results]] of runs.entries())
    writeFileSync(
      join(directory, `${index}-${commit}`),
      results.map((one) => JSON.stringify(one)).join("\n"),
    );
  return listStandings(
    jobNames.map((name) => ({ name, files })),
    {
      memory: readMemory(directory),
      findChangesSince: (commit) => changes.get(commit),
      expectsOldWording: (file) => file === "reworded",
    },
  );
}

describe("the queue", () => {
  test("starts with failed files, then affected ones, then the stalest, and omits those that have passed", () => {
    const standings = remember(
      [
        ["gone", [pass("rebased")]],
        ["old", [pass("older"), pass("newer"), fail("repaired"), pass("broken")]],
        ["recent", [pass("newer"), pass("changed")]],
        ["head", [pass("repaired"), fail("broken"), fail("broken")]],
      ],
      ["newer", "older", "repaired", "changed", "rebased", "reworded", "broken"],
    );
    expect(orderQueue(standings, "head")).toEqual([
      ["broken"],
      ["reworded", "changed"],
      ["rebased", "older", "newer"],
    ]);
  });

  test("keeps a file red that has passed only in another job", () => {
    const runs: [string, object[]][] = [
      ["recent", [fail("a", "Terraform")]],
      ["head", [pass("a")]],
    ];
    const standings = remember(runs, ["a"], ["lab", "Terraform"]);
    expect(standings.map(({ state }) => state)).toEqual(["current", "red"]);
    expect(orderQueue(standings, "head")).toEqual([["a"]]);
  });

  test("lets the commit ID choose the start on a machine without a memory", () => {
    const standings = remember([], [..."abcdefghijklmnopqrstuvwxyz"]);
    expect(orderQueue(standings, "1")).toEqual(orderQueue(standings, "1"));
    expect(orderQueue(standings, "1")).not.toEqual(orderQueue(standings, "2"));
    expect(orderQueue(standings, "1").flat()).toHaveLength(26);
  });
});

describe("the budget", () => {
  // A new lab file counts as 60 seconds, three run at once, and a job starts in 15 seconds.
  const files = [..."abcdefghijkl"].map((name) => `test/e2e/new-${name}.test.ts`);

  function listRounds(queue: string[][], budgetSeconds: number, secondsPerRound: number) {
    const rounds: string[][] = [];
    runQueue(queue, [{ name: "lab", files }], {
      getSecondsLeft: () => budgetSeconds - rounds.length * secondsPerRound,
      runJob: (job) => void rounds.push(job.files),
    });
    return rounds;
  }

  test.each([
    ["starts nothing that would end too late", 70, 70, []],
    ["stops when the time is up", 140, 135, [files.slice(0, 6)]],
    ["uses the time that a quick round leaves", 140, 60, [files.slice(0, 6), files.slice(6, 9)]],
    ["runs everything without a budget", Infinity, 60, [files]],
  ])("%s", (_, budgetSeconds, secondsPerRound, expected) => {
    expect(listRounds([files], budgetSeconds, secondsPerRound)).toEqual(expected);
  });

  test("finishes the failed files before it starts others", () => {
    const queue = [files.slice(11), files.slice(0, 11)];
    expect(listRounds(queue, Infinity, 60)).toEqual(queue);
  });
});

describe("the status", () => {
  test("lists red and flaky files, and counts the others by their last commit", () => {
    const standings = remember(
      [
        ["old", [fail("flaky"), pass("flaky"), fail("fixed"), pass("fixed"), pass("changed")]],
        ["head", [pass("flaky"), pass("fixed"), fail("broken")]],
      ],
      ["new", "changed", "flaky", "fixed", "broken"],
    );
    expect(formatStatus(standings)).toEqual({
      isSuccess: false,
      lines: [
        "RED broken (lab) at head: a test: wrong",
        "FLAKY flaky (lab) at old: a test: wrong",
        "Passed at this commit: 2 files, 0 affected, about 1 min",
        "Passed at old (HEAD is 9 ahead): 1 file, 1 affected, about 1 min",
        "Not known to have passed: 1 file, 0 affected, about 1 min",
        "1 red, 1 flaky",
      ],
    });
  });

  test("succeeds if files are only stale", () => {
    expect(formatStatus(remember([["old", [pass("a")]]], ["a", "b"])).isSuccess).toBe(true);
  });
});
